#include "cli/local/own_machine.hpp"

#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "cli/herd/herd_client.hpp"
#include "cli/local/agents_user.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view usual_socket = "unix:///var/run/docker.sock";

/// The daemon that an agent would use here. An address in $DOCKER_HOST that is no unix socket is
/// ignored, because it may be that of the herd.
std::string own_daemon() {
  const char* const named = std::getenv("DOCKER_HOST");
  const std::string text = named == nullptr ? "" : named;
  return text.starts_with("unix://") ? text : std::string(usual_socket);
}

/// Whether the agent may use the socket, too: we may have more rights than the agent.
Findings check_agents_access(const std::string& socket) {
  struct stat found{};
  if (::stat(socket.c_str(), &found) != 0) return {};
  const group* const owner = ::getgrgid(found.st_gid);
  const std::string name = owner == nullptr ? std::to_string(found.st_gid) : owner->gr_name;
  const std::string user = packaged_user;
  const ActingAs agent(user);
  if (!agent.succeeded() || ::access(socket.c_str(), R_OK | W_OK) == 0) return {};
  return {{"Docker here",
           Verdict::problem,
           "the agent runs as " + user + " and has no permission to use the daemon at " + socket,
           "Add that user to the socket's group:",
           {"usermod -aG " + name + " " + user, "systemctl restart dockherd"}}};
}

}  // namespace

Findings check_own_daemon() {
  const std::string address = own_daemon();
  const std::string socket = address.substr(std::string_view("unix://").size());
  std::error_code ignored;
  if (!fs::exists(socket, ignored)) return {};
  HerdTarget target;
  target.addresses.push_back(HerdAddress{"http://localhost", socket});
  HerdClient daemon(std::move(target));
  const auto version = daemon.get("/version");
  const std::string here = "the one at " + socket;
  if (version) {
    auto kept_out = check_agents_access(socket);
    if (!kept_out.empty()) return kept_out;
    return {
        {"Docker here", Verdict::ok, here + " answers, " + text_member(*version, "Version"), ""}};
  }
  if (version.error().message.contains("denied")) {
    return {{"Docker here", Verdict::warning, "you have no permission to use " + here,
             "The herd does not need that. To use docker here, join the socket's group (usually "
             "docker)."}};
  }
  return {{"Docker here",
           Verdict::warning,
           here + " does not answer",
           "Start it:",
           {"systemctl start docker"}}};
}

}  // namespace dockherd::cli
