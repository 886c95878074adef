// What a service asks for that is accepted, but will not work as its user may expect. Pure.
#pragma once

#include "agent/controllers/services/service.hpp"

namespace dockherd::agent {

/// A task that mounts docker.sock gets the herd's socket if both are true.
struct SocketAccess {
  bool is_admins = false, has_manager_socket = false;
};

std::vector<std::string> warnings_about(const std::string& name, const TaskRevision& revision,
                                        SocketAccess access);

/// Empty unless the service publishes the port at which the agent serves other machines.
/// `agent_address` is ADDRESS:PORT.
std::string agent_port_warning(const TaskRevision& revision, const std::string& agent_address);

}  // namespace dockherd::agent
