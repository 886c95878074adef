#include "agent/state/api_versions.hpp"

#include "docker_client/api_version.hpp"

namespace dockherd::agent {

std::string target_for_daemon(const docker_client::DaemonVersion& daemon,
                              const std::string& target) {
  const auto newest = docker_client::ApiVersion::parse(daemon.newest_api_version);
  const auto oldest = docker_client::ApiVersion::parse(daemon.oldest_api_version);
  if (!newest || !oldest) return target;  // The daemon has not been reached yet.
  return docker_client::versioned_target({*oldest, *newest}, target);
}

std::string target_for_agent(const NodeTable& nodes, const std::string& address,
                             const std::string& target) {
  bool is_old = false, serves_less = false;
  docker_client::ApiVersion lowest = docker_client::newest_known_api_version();
  for (const auto& [id, status] : nodes.nodes()) {
    is_old = is_old || (!status.is_after_0_1 && status.called_at() == address);
    serves_less =
        serves_less || (status.newest_api_version.empty() && status.called_at() == address);
    const auto spoken = docker_client::ApiVersion::parse(status.docker_api_version);
    if (spoken) lowest = std::min(lowest, *spoken);
  }
  if (!is_old && !serves_less) return target;
  // Agents of 0.2 refuse what is newer than their own calls.
  return docker_client::target_within({docker_client::oldest_api_version(),
                                       is_old ? lowest : docker_client::newest_known_api_version()},
                                      target);
}

}  // namespace dockherd::agent
