// Puts an API version into the target of a call of Docker's API that its receiver accepts. Pure.
#pragma once

#include <string>

#include "agent/state/node_table.hpp"
#include "docker_client/docker.hpp"

namespace dockherd::agent {

std::string target_for_daemon(const docker_client::DaemonVersion& daemon,
                              const std::string& target);

/// An agent of 0.1.0 refuses API versions that the oldest daemon of the herd does not speak.
std::string target_for_agent(const NodeTable& nodes, const std::string& address,
                             const std::string& target);

}  // namespace dockherd::agent
