#include "cli/local/own_files.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "cli/local/agent_port.hpp"
#include "config/conf_file.hpp"
#include "config/resolve_config.hpp"
#include "trust/certificate_tls.hpp"
#include "trust/users_file.hpp"

namespace dockherd::cli {

namespace {

namespace fs = std::filesystem;

constexpr const char* check = "files here";
constexpr const char* restart = "systemctl restart dockherd";
constexpr const char* reload = "systemctl reload dockherd";

enum class FileKind { key, users, certificate };

/// A file that the agent reads at its start.
struct NamedFile {
  FileKind kind;
  std::string name;  ///< "the herd's key"
  fs::path path;
};

std::vector<NamedFile> files_of(const config::ConfFile& conf) {
  const fs::path folder = fs::path(conf.file).parent_path();
  std::vector<NamedFile> files;
  const auto add = [&](FileKind kind, const std::string& name, const fs::path& path) {
    if (!path.empty()) files.push_back({kind, name, folder / path});
  };
  for (const std::string& key : conf.keys) add(FileKind::key, "the herd's key", key);
  std::error_code ignored;
  if (conf.keys.empty() && fs::exists(folder / "herd.key", ignored)) {
    add(FileKind::key, "the herd's key", "herd.key");
  }
  add(FileKind::users, "the users file", conf.users.value_or(""));
  if (conf.tls) {
    add(FileKind::certificate, "the certificate", conf.tls->certificate);
    add(FileKind::certificate, "the certificate's key", conf.tls->key);
    add(FileKind::certificate, "the clients' authority", conf.tls->authority);
  }
  return files;
}

Finding problem(const std::string& text, const std::string& advice,
                std::vector<std::string> commands) {
  return {check, Verdict::problem, text, advice, std::move(commands)};
}

Finding missing(const NamedFile& file) {
  const std::string path = file.path.string();
  const std::string text = file.name + " is missing: " + path;
  const std::string copy = "Copy the file from another host, or create the first one with:";
  switch (file.kind) {
    case FileKind::key:
      return problem(text, copy, {"dockherd keygen " + path});
    case FileKind::users:
      return problem(text, copy, {"dockherd token add NAME --role admin --users " + path});
    case FileKind::certificate:
      break;
  }
  return problem(text, "Put it there, or correct \"tls\" in conf.json. Then:", {restart});
}

/// What other users can do with the file although only its owner should: "read" or "write". Empty
/// when there is nothing, or it does not matter.
std::string open_to_others(const NamedFile& file, mode_t mode) {
  if (file.kind == FileKind::key && (mode & 0077) != 0) return "read";
  return file.kind == FileKind::users && (mode & 0022) != 0 ? "write" : "";
}

/// Checks the modes of the file and of its folder.
Findings check_file(const NamedFile& file, const std::string& user) {
  const std::string path = file.path.string();
  struct stat found{};
  if (::stat(path.c_str(), &found) != 0) {
    return errno == ENOENT ? Findings{missing(file)} : Findings();
  }
  bool is_closed = false;
  bool is_out_of_reach = false;
  bool is_of_another = false;
  {
    const ActingAs agent(user);
    is_closed = agent.succeeded() && ::access(path.c_str(), R_OK) != 0;
    is_out_of_reach = is_closed && ::access(file.path.parent_path().c_str(), X_OK) != 0;
    is_of_another = agent.succeeded() && found.st_uid != ::geteuid();
  }
  if (is_out_of_reach) {
    return {problem(
        "the agent cannot reach " + file.name + ", " + path + ": it has no access to the folder",
        "Put a copy beside conf.json, and use that path in the setting:",
        {"install -o " + user + " -m 0400 " + path + " /etc/dockherd/", restart})};
  }
  const std::string others_may = open_to_others(file, found.st_mode);
  if (!is_closed && others_may.empty()) return {};
  std::vector<std::string> commands;
  if (is_of_another) commands.push_back("chown " + user + " " + path);
  if (others_may == "read" || !is_of_another) commands.push_back("chmod 600 " + path);
  if (others_may == "write" && is_of_another) commands.push_back("chmod go-w " + path);
  commands.emplace_back(restart);
  if (is_closed) {
    return {problem("the agent runs as " + user + " and cannot read " + file.name + ", " + path,
                    "Give it the file:", commands)};
  }
  return {problem("others may " + others_may + " " + file.name + ", " + path,
                  others_may == "read"
                      ? "Anybody who has read it can join the herd. Restrict its permissions:"
                      : "Check the users in it, and restrict its permissions:",
                  commands)};
}

/// The errors and warnings that the agent would report at its start.
Findings check_start(const std::string& conf, const std::string& user) {
  const ActingAs agent(user);
  if (agent_port == nullptr || !agent.succeeded()) return {};
  config::AgentFlags flags;
  flags.conf = conf;
  // The variables of this shell are not the agent's.
  config::Environment machine;
  machine.hostname = config::read_environment().hostname;
  const auto config = config::resolve_config(flags, machine);
  if (!config) return {problem(config.error().message, "Correct it, then:", {restart})};
  Findings found;
  for (const std::string& fault : agent_port->faults_of(*config)) {
    found.push_back(problem(fault, "Correct it, then:", {restart}));
  }
  std::vector<std::string> notes;
  if (config->tls) static_cast<void>(trust::listener_context(*config->tls, notes));
  for (const std::string& note : notes) {
    found.push_back({check, Verdict::warning, note, "Fix it, then:", {reload}});
  }
  return found;
}

/// For when the agent here is not in the herd that answers. If it has that herd's key, the cause is
/// the network, which other checks look at.
Findings check_other_key(const OwnKeys& keys, const HostViews& views) {
  // Without a key it is a client, such as a laptop that has the package.
  if (!keys || keys->empty()) return {};
  for (const auto& [host, view] : views) {
    if (!view || view->key.value_or("").empty()) continue;
    const std::string& theirs = *view->key;
    const bool has_theirs =
        std::ranges::any_of(*keys, [&](const trust::HerdKey& key) { return key.id() == theirs; });
    if (has_theirs) return {};
    std::string text = "this host is not in the herd that answers: its herd.key is ";
    text.append(keys->front().id()).append(", theirs ").append(theirs);
    return {{"key", Verdict::warning, std::move(text),
             "To join that herd, copy its key to this host, and run:", put_key_in_place()}};
  }
  return {};
}

}  // namespace

Findings check_own_files(const std::string& conf, const std::string& user) {
  if (::access(conf.c_str(), R_OK) != 0) return {};
  const auto settings = config::read_conf_file(conf);
  if (!settings) return {problem(settings.error().message, "Correct it, then:", {restart})};
  Findings all;
  for (const NamedFile& file : files_of(*settings)) {
    for (Finding& each : check_file(file, user)) all.push_back(std::move(each));
  }
  if (all.empty()) all = check_start(conf, user);
  if (all.empty())
    all.push_back({check, Verdict::ok, conf + " and the files that it refers to", "", {}});
  return all;
}

Findings check_running_agent(const std::string& conf, const HostViews& views) {
  const auto settings = config::read_conf_file(conf);
  if (!settings) return {};
  const auto own = views.find(settings->hostname.value_or(config::read_environment().hostname));
  if (own == views.end()) return check_other_key(own_keys(conf), views);
  if (!own->second) return {};
  const HostView& view = *own->second;
  Findings found;
  const auto keys = own_keys(conf);
  if (view.key && keys && !keys->empty() && *view.key != keys->front().id()) {
    found.push_back({check,
                     Verdict::problem,
                     "this host's agent has not loaded the current key file",
                     "To load the key:",
                     {restart}});
  }
  if (!view.users || !settings->users) return found;
  const auto users = trust::read_users_file(fs::path(conf).parent_path() / *settings->users);
  const std::string& read = view.users_file.empty() ? *view.users : view.users_file;
  if (users && read != trust::id_of(*users)) {
    found.push_back({check,
                     Verdict::problem,
                     "this host's agent has not loaded the current users file",
                     "To load the file:",
                     {view.users->empty() ? restart : reload}});
  }
  return found;
}

config::ClusterFile own_cluster_file(const std::string& conf) {
  const auto settings = config::read_conf_file(conf);
  if (!settings || !settings->cluster) return {};
  const auto file = config::read_cluster_file(fs::path(conf).parent_path() / *settings->cluster);
  return file ? *file : config::ClusterFile();
}

OwnKeys own_keys(const std::string& conf) {
  const auto settings = config::read_conf_file(conf);
  if (!settings) return std::nullopt;
  trust::HerdKeys keys;
  for (const NamedFile& file : files_of(*settings)) {
    if (file.kind != FileKind::key) continue;
    auto key = trust::HerdKey::load(file.path);
    if (!key) return std::nullopt;
    keys.push_back(*std::move(key));
  }
  return keys;
}

}  // namespace dockherd::cli
