// `dockherd backup` and `dockherd restore`.
#include <CLI/CLI.hpp>
#include <cstring>
#include <fstream>

#include "base/split.hpp"
#include "base/swarm_paths.hpp"
#include "base/text.hpp"
#include "cli/containers/project_view.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"
#include "cli/projects/project_changes.hpp"
#include "cli/work/action_commands.hpp"
#include "cli/work/work_commands.hpp"
#include "docker_client/docker_requests.hpp"
#include "model/record_keys.hpp"
#include "model/release.hpp"
#include "trust/atomic_file.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::cli {

namespace {

/// A backup has a JSON object in each line. The first is this, with the number of the others.
constexpr const char* backup_mark = "dockherd-backup";
constexpr int backup_format = 1;
/// In the order in which they are restored.
constexpr const char* backup_kinds[] = {"swarm",  "certificate",   "network", "secret",
                                        "config", "volume-labels", "service", "cluster",
                                        "job",    "channel"};

std::string kind_of_item(const std::string& key) {
  return std::string(halves_of(key, '/').first);
}

/// Its create body. Gateways and ranges are those of the old hosts, and are left out.
Result<json> network_item(HerdClient& herd, const std::string& name) {
  const auto network = call_api(herd, "GET", "/networks/" + docker_client::url_encode(name));
  if (!network) return about("network " + name, network.error());
  const bool is_herd_wide = network->contains("Ranges");
  json body{{"CheckDuplicate", true}};
  for (const char* key : {"Name", "Driver", "Internal", "EnableIPv6", "Options", "Labels", "IPAM"})
    body[key] = member(*network, key);
  if (is_herd_wide) {
    body["Driver"] = "bridge";
    body["IPAM"] = {{"Config", json::array()}};
    for (const json& pool : member_at(*network, {"IPAM", "Config"}))
      body["IPAM"]["Config"].push_back({{"Subnet", member(pool, "Subnet")}});
  }
  return json{{"key", "network/" + name}, {"body", std::move(body)}};
}

class BackupCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("FILE", file_, "file to write, with mode 0600; - is standard output")
        ->required();
  }

  int ask(HerdClient& herd) override {
    const std::string path(backup_path);
    const auto listed = call_api(herd, "GET", path);
    if (!listed) return complain(listed.error());
    std::set<std::string> networks;
    for (const std::string& key : strings_in(member(*listed, "keys"))) {
      const auto item = call_api(herd, "GET", path + "?key=" + docker_client::url_encode(key));
      if (!item && is_not_found(item.error())) continue;  // It has just been removed.
      if (!item) return complain(item.error());
      for (std::string& name : strings_in(member(*item, "networks")))
        networks.insert(std::move(name));
      add(*item);
    }
    for (const std::string& name : networks) {
      const auto item = network_item(herd, name);
      if (!item && !is_not_found(item.error())) return complain(item.error());
      if (item) add(*item);
    }
    text_.insert(0, dump_json(json{{backup_mark, backup_format},
                                   {"items", std::ranges::count(text_, '\n')}}) +
                        "\n");
    if (file_ == "-") {
      print(text_);
    } else if (!trust::replace_file(file_, text_)) {
      return complain(file_ + ": " + std::strerror(errno), exit_code::failed);
    }
    std::vector<std::string> parts;
    for (const auto& [kind, count] : counts_)
      if (kind != "swarm")
        parts.push_back(std::to_string(count) + " " + (kind == "job" ? "schedule" : kind) +
                        (count == 1 ? "" : "s"));
    remark("it has " + (parts.empty() ? "nothing" : join(parts)) +
           ", but no volumes or images. Keep a separate copy of the herd's key, which is needed to "
           "restore secrets");
    return exit_code::done;
  }

 private:
  void add(const json& item) {
    text_ += dump_json(item) + "\n";
    const std::string key = text_member(item, "key");
    const std::string kind = key == model::acme_account_key ? "ACME account" : kind_of_item(key);
    ++counts_[kind == "volume-labels" ? "volume label set" : kind];
  }

  std::string file_, text_;
  std::map<std::string, std::size_t> counts_;
};

Result<std::vector<json>> read_backup(const std::string& file) {
  std::ifstream input(file == "-" ? "/dev/stdin" : file);
  if (!input)
    return Error(errc::bad_request, file + ": " + std::strerror(errno) +
                                        ". To restore a volume, use \"dockherd volume restore\"");
  std::string line;
  std::getline(input, line);
  const json head = json_or_null(line);
  if (member(head, backup_mark) != backup_format)
    return Error(errc::bad_request,
                 file + " must be a file that this version's \"dockherd backup\" has written");
  std::vector<json> items;
  while (std::getline(input, line))
    if (json item = json_or_null(line); item.contains("key")) items.push_back(std::move(item));
  if (items.size() != amount_at(head, {"items"}))
    return Error(errc::bad_request, file + " is truncated or damaged");
  return items;
}

class RestoreCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("FILE", file_, "file written by \"dockherd backup\"; - is standard input")
        ->required();
    app.add_option("--key", key_file_, "key of the old herd, if it differs from this herd's key")
        ->type_name("FILE");
    app.add_flag("--empty-volumes", takes_empty_,
                 "start services and clusters even if their data is missing");
  }

  int ask(HerdClient& herd) override {
    auto items = read_backup(file_);
    if (!items) return complain(items.error());
    if (!key_file_.empty()) {
      const auto key = trust::HerdKey::load(key_file_);
      if (!key) return complain(key.error().message, exit_code::usage);
      old_keys_.push_back(*key);
    }
    const auto volumes = call_api(herd, "GET", "/volumes");
    const auto hosts = volumes ? read_host_names(herd) : volumes.error();
    if (!hosts) return complain(hosts.error());
    for (const json& volume : list_member(*volumes, "Volumes"))
      volumes_.insert(text_member(volume, "Name"));
    for (const auto& [id, name] : *hosts) hosts_.insert(name);
    int code = exit_code::done;
    for (const char* kind : backup_kinds) {
      for (json& item : *items) {
        const std::string key = text_member(item, "key");
        // It says which local files the volume has, so `up` would not fill a new one.
        const std::string seeded = text_at(item, {"body", "labels", model::seeded_volume_label});
        if (kind_of_item(key) != kind || (!seeded.empty() && !volumes_.contains(seeded))) continue;
        const auto done = restore(herd, std::move(item));
        if (done) print_warnings(*done);
        if (done || done.error().message.contains("already exists")) {
          print(printable(key) +
                (done ? ": restored\n" : ": already exists, and stays as it is\n"));
        } else if (code = complain(about(key, done.error())); code >= exit_code::no_herd) {
          return code;
        }
      }
    }
    return std::min(code, exit_code::failed);
  }

 private:
  Result<json> restore(HerdClient& herd, json item) const {
    if (kind_of_item(text_member(item, "key")) == "network")
      return call_api(herd, "POST", "/networks/create", item["body"]);
    std::vector<std::string> missing;
    for (const std::string& volume : strings_in(member(item, "volumes")))
      if (!volumes_.contains(volume)) missing.push_back("the volume " + volume);
    if (item.contains("host") && !hosts_.contains(text_member(item, "host")))
      missing.push_back("the files on " + text_member(item, "host"));
    if (!missing.empty() && !takes_empty_)
      return Error(errc::declined, "it had " + shortened(join(missing), 300) +
                                       ". Restore that data and repeat this command, or start "
                                       "without it with --empty-volumes");
    if (const auto data =
            item.contains("sealed") ? trust::unseal(item["sealed"], old_keys_) : Error())
      item["sealed"] = trust::seal(*data, {});
    return call_api(herd, "POST", std::string(backup_path), item);
  }

  std::string file_, key_file_;
  bool takes_empty_ = false;
  trust::HerdKeys old_keys_;
  std::set<std::string> volumes_, hosts_;
};

}  // namespace

std::unique_ptr<Command> make_backup_command() {
  return std::make_unique<BackupCommand>();
}

std::unique_ptr<Command> make_restore_command() {
  return std::make_unique<RestoreCommand>();
}

}  // namespace dockherd::cli
