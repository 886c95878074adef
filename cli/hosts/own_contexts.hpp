// The user's contexts for a herd, that of dockherd and that of the docker command, as hosts come
// and go.
#pragma once

#include "cli/hosts/herd_hosts.hpp"

namespace dockherd::cli {

/// Adds the server's address. A new context gets a token, which the server's agent is told of.
Result<void> add_to_context(const std::string& name, const Server& server);

Result<void> remove_from_context(const std::string& name, const std::string& address);

/// Creates the docker command's context of that name, or leads it away from a host that is gone.
/// Says what to do where that is not possible.
void follow_with_docker_context(const std::string& name, const std::string& gone = "");

}  // namespace dockherd::cli
