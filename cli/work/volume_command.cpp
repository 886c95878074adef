// `dockherd volume`: where volumes are, their standbys and their backups.
#include <CLI/CLI.hpp>

#include "base/size_text.hpp"
#include "base/split.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/time_text.hpp"
#include "cli/work/action_commands.hpp"
#include "cli/work/volume_operation.hpp"
#include "cli/work/volume_text.hpp"
#include "cli/work/work_commands.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {
namespace {

constexpr std::size_t anonymous_name_digits = 64;

/// "2026-12-29 12:00:00", in this machine's time zone.
std::string snapshot_time(const json& snapshot) {
  const auto nano = read_timestamp(text_member(snapshot, "time"));
  std::string text = nano ? local_time_text(*nano).substr(0, 19) : "";
  std::ranges::replace(text, 'T', ' ');
  return text;
}

std::string volume_note(const json& volume) {
  std::string state = text_member(volume, "state");
  const std::string kept = text_member(volume, "kept");
  if (!kept.empty()) return "kept from " + kept;
  if (!state.empty() && state != "available") return state;
  if (!list_member(volume, "former").empty())
    return "failed over from " + names_text(member(volume, "former"));
  return text_member(volume, "failover") == "auto" ? "fails over by itself" : "";
}

class VolumeCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.require_subcommand(1);
    app.add_flag("-y,--yes", yes_, "do not ask first; needed without a terminal");
    CLI::App& list =
        add(app, "ls", "Lists volumes with host, size, standby and backup.", &VolumeCommand::list);
    add_listing_options(*list.alias("list"), flags_, "names");

    CLI::App& label =
        add(app, "label", "Changes the labels of a volume's standby, failover and backup.",
            &VolumeCommand::label);
    add_volume(label)->required();
    label.add_option("LABEL", labels_, "KEY=VALUE to set a label; KEY- to undo that")->required();

    CLI::App& backup =
        add(app, "backup", "Backs a volume up now, with all volumes of its containers.",
            &VolumeCommand::back_up);
    add_volume(backup)->required();
    add_secret(backup);

    CLI::App& snapshots = add(app, "snapshots", "Lists the backups in the repository.",
                              &VolumeCommand::list_snapshots);
    add_volume(snapshots);
    add_secret(snapshots);
    add_listing_options(snapshots, flags_, "ids");

    CLI::App& restore =
        add(app, "restore", "Restores a backup, and keeps the current data under another name.",
            &VolumeCommand::restore);
    add_volume(restore)->required();
    add_text(restore, "SNAPSHOT", "snapshot", "", "snapshot id (default: the latest)");
    add_text(restore, "--to", "to", "HOST",
             "target host (default: the volume's host, or the host you talk to)");
    add_text(restore, "--as", "as", "NAME", "restore only this volume, under a new name");
    add_secret(restore);
    restore.add_flag("--dry-run", is_dry_run_, "only show what would be restored");
    restore.add_flag("-y,--yes", yes_, "do not ask first; needed without a terminal");

    CLI::App& keep =
        add(app, "keep", "Chooses which host's copy of a volume to keep.", &VolumeCommand::keep);
    add_text(keep, "VOLUME", "name", "", "HOST/NAME of the copy to keep")->required();
    keep.add_flag("-y,--yes", yes_, "do not ask first; needed without a terminal");
  }

  int ask(HerdClient& herd) override { return (this->*chosen_)(herd); }

 private:
  using Run = int (VolumeCommand::*)(HerdClient& herd);

  CLI::App& add(CLI::App& app, const char* word, const char* help, Run chosen) {
    CLI::App& command = *app.add_subcommand(word, help);
    add_herd_options(command, herd_flags());
    command.callback([this, chosen] { chosen_ = chosen; });
    return command;
  }
  CLI::Option* add_text(CLI::App& command, const char* option, const char* field, const char* type,
                        const char* help) {
    return command
        .add_option_function<std::string>(
            option, [this, field](const std::string& text) { request_[field] = text; }, help)
        ->type_name(type);
  }
  CLI::Option* add_volume(CLI::App& command) {
    return add_text(command, "VOLUME", "name", "",
                    "its name, PROJECT/NAME, or cluster/NAME for a cluster's shared files");
  }
  void add_secret(CLI::App& command) {
    add_text(command, "--secret", "secret", "NAME",
             "secret that names the repository (default: dockherd-backup)");
  }

  Result<json> send(HerdClient& herd, const char* action) {
    request_["action"] = action;
    return herd.action(request_);
  }

  int list(HerdClient& herd) {
    const auto answer = send(herd, "list-volumes");
    if (!answer) return complain(answer.error());
    Listing listing{{{"Name", "NAME"},
                     {"Host", "HOST"},
                     {"Size", "SIZE"},
                     {"Standby", "STANDBY"},
                     {"Backup", "BACKUP"},
                     {"Note", "NOTE"},
                     {"Owner", "OWNER", false}},
                    "Name",
                    {}};
    std::vector<std::string> problems;
    for (const json& volume : list_member(*answer, "volumes")) {
      std::string name = text_member(volume, "name");
      if (name.size() == anonymous_name_digits && !flags_.whole && !flags_.quiet) name.resize(12);
      const json& size = member(volume, "size");
      listing.rows.push_back({{"Name", name},
                              {"Host", text_member(volume, "host")},
                              {"Size", size.is_number() ? size_text(size) : ""},
                              {"Standby", standbys_text(volume)},
                              {"Backup", backup_text(volume, now_nano() / 1'000'000'000)},
                              {"Note", volume_note(volume)},
                              {"Owner", text_member(volume, "owner")}});
      for (const json& problem : list_member(volume, "problems"))
        problems.push_back(name + ": " + value_text(problem));
    }
    const int code = show(listing, flags_);
    remark_missing(*answer);
    for (const std::string& problem : problems) remark(printable(problem));
    return code;
  }

  int label(HerdClient& herd) {
    for (const std::string& each : labels_) {
      const auto [key, value] = halves_of(each, '=');
      if (key.size() == each.size() && !key.ends_with('-'))
        return complain("expected KEY=VALUE or KEY-, got " + printable(each), exit_code::usage);
      if (key.size() < each.size()) request_["labels"][std::string(key)] = value;
      if (key.size() == each.size()) request_["labels"][each.substr(0, each.size() - 1)] = nullptr;
    }
    const auto answer = send(herd, "label-volume");
    if (!answer) return complain(answer.error().message, exit_code_of(answer.error()));
    for (const auto& [key, value] : member(*answer, "labels").items())
      print(printable(key + "=" + value_text(value)) + "\n");
    if (member(*answer, "in_use") != true)
      remark("the labels take effect once a container mounts the volume");
    return exit_code::done;
  }

  int back_up(HerdClient& herd) {
    auto answer = send(herd, "backup-volume");
    if (answer) answer = follow_operation(herd, *answer);
    if (!answer) return complain_of_work(answer.error());
    if (const json& volumes = list_member(*answer, "volumes"); volumes.size() > 1)
      remark("the snapshot has " + printable(names_text(volumes)));
    print(printable(text_member(*answer, "snapshot")) + "\n");
    return exit_code::done;
  }

  int list_snapshots(HerdClient& herd) {
    const auto answer = send(herd, "list-snapshots");
    if (!answer) return complain_of_work(answer.error());
    Listing listing{{{"ID", "ID"},
                     {"Time", "TIME"},
                     {"Volumes", "VOLUMES"},
                     {"Herd", "HERD"},
                     {"Kind", "KIND"},
                     {"Owner", "OWNER", false}},
                    "ID",
                    {}};
    for (const json& snapshot : list_member(*answer, "snapshots"))
      listing.rows.push_back(
          {{"ID", text_member(snapshot, "id").substr(0, flags_.whole ? 64 : 8)},
           {"Time", snapshot_time(snapshot)},
           {"Volumes", names_text(member(snapshot, "volumes"))},
           {"Herd", text_member(snapshot, "herd")},
           {"Kind", member(snapshot, "is_scheduled") == true ? "scheduled" : "manual"},
           {"Owner", text_member(snapshot, "owner")}});
    for (const json& note : list_member(*answer, "notes")) remark(printable(value_text(note)));
    return show(listing, flags_);
  }

  int restore(HerdClient& herd) {
    request_["dry_run"] = true;
    const auto plan = send(herd, "restore-volume");
    if (!plan) return complain_of_work(plan.error());
    const json& snapshot = member(*plan, "snapshot");
    json targets = json::array();
    for (const json& target : member(*plan, "volumes")) targets.push_back(target);
    remark(printable("snapshot " + text_member(snapshot, "id").substr(0, 8) + " of " +
                     snapshot_time(snapshot) + " goes into " + names_text(targets) + " on " +
                     text_member(*plan, "to")));
    for (const json& note : list_member(*plan, "notes")) remark(printable(value_text(note)));
    if (is_dry_run_) return exit_code::done;
    // Nobody misses a volume that is new.
    if (const auto code = ask_first("Restore it?", yes_ || text_member(*plan, "from").empty()))
      return *code;
    request_.erase("dry_run");
    request_.update({{"snapshot", member(snapshot, "id")}, {"to", member(*plan, "to")}});
    auto answer = send(herd, "restore-volume");
    if (answer) answer = follow_operation(herd, *answer);
    if (!answer) return complain_of_work(answer.error());
    if (const json& kept = list_member(*answer, "kept"); !kept.empty())
      remark("the previous data is kept as " + printable(names_text(kept)));
    for (const json& note : list_member(*answer, "notes")) remark(printable(value_text(note)));
    for (const json& target : targets) print(printable(value_text(target)) + "\n");
    return exit_code::done;
  }

  int keep(HerdClient& herd) {
    const std::string volume = text_member(request_, "name");
    const std::size_t slash = volume.find('/');
    if (slash == volume.npos)
      return complain("which copy of " + volume + " do you want to keep? Specify HOST/" + volume,
                      exit_code::usage);
    if (!yes_ && !somebody_watches())
      return complain("this deletes the volume's contents on all other hosts: add --yes",
                      exit_code::usage);
    if (const auto code =
            ask_first("Keep " + volume.substr(slash + 1) + " as " + volume.substr(0, slash) +
                          " has it, and delete its contents on all other hosts?",
                      yes_))
      return *code;
    const auto reply =
        herd.call({"POST", "/volumes/" + docker_client::url_encode(volume) + "/keep", "", {}});
    const auto answer = reply ? answer_of(*reply) : reply.error();
    if (!answer) return complain(answer.error());
    for (const json& step : list_member(*answer, "Done")) remark(printable(value_text(step)));
    print(printable(volume) + "\n");
    return exit_code::done;
  }

  Run chosen_ = nullptr;
  json request_;
  std::vector<std::string> labels_;
  ListingFlags flags_;
  bool yes_ = false, is_dry_run_ = false;
};

}  // namespace

std::unique_ptr<Command> make_volume_command() {
  return std::make_unique<VolumeCommand>();
}

}  // namespace dockherd::cli
