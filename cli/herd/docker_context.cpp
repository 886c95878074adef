#include "cli/herd/docker_context.hpp"

#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/text_file.hpp"
#include "cli/herd/programs.hpp"
#include "cli/output/complaint.hpp"
#include "trust/token.hpp"

namespace dockherd::cli {

namespace {

std::filesystem::path docker_config_folder() {
  const char *const chosen = std::getenv("DOCKER_CONFIG"), *const home = std::getenv("HOME");
  if (chosen != nullptr && *chosen != '\0') return chosen;
  return std::filesystem::path(home == nullptr ? "" : home) / ".docker";
}

/// Empty unless the host is reached by ssh.
std::string docker_host_for(const HerdAddress& address) {
  if (!address.ssh) return "";
  return address.ssh->url() + (address.ssh->socket.empty() ? packages_socket : "");
}

}  // namespace

/// Reads docker's file, as running `docker context inspect` would slow every command down.
std::optional<std::size_t> docker_context_address(const HerdTarget& target) {
  if (target.context.empty()) return std::nullopt;
  const auto text = read_text_file(
      docker_config_folder() / "contexts/meta" / trust::hash_of(target.context) / "meta.json",
      limits::json_bytes);
  if (!text) return std::nullopt;
  const std::string host = text_at(json_or_null(*text), {"Endpoints", "docker", "Host"});
  for (std::size_t index = 0; !host.empty() && index < target.addresses.size(); ++index) {
    if (docker_host_for(target.addresses[index]) == host) return index;
  }
  return std::nullopt;
}

void repoint_docker_context(const HerdTarget& target, std::size_t address) {
  const std::string host = docker_host_for(target.addresses[address]);
  if (host.empty() || docker_context_address(target).value_or(address) == address) return;
  const auto updated =
      ask_program({"docker", "context", "update", target.context, "--docker", "host=" + host});
  const std::string command = "\"docker --context " + target.context + "\"";
  remark(updated && updated->code == 0
             ? command + " now uses " + target.addresses[address].text()
             : command + " uses a host that is down, and could not be changed to " + host);
}

}  // namespace dockherd::cli
