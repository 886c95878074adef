// The calls about services that a token for one project may make beyond a monitor's. Pure.
#pragma once

#include "agent/swarm/swarm_call.hpp"

namespace dockherd::agent {

/// Whether a deploy or a rollback of the caller's project needs this call. What a release contains
/// is checked later, by check_gains_no_access().
bool is_call_of_own_deploy(const SwarmCall& call);

}  // namespace dockherd::agent
