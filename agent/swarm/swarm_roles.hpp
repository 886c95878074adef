// Which role each call of Swarm mode's API needs. Pure.
#pragma once

#include "agent/swarm/swarm_call.hpp"

namespace dockherd::agent {

/// Fails with a 403. A call that is not in the table is for admins only.
Result<void> check_role(const SwarmCall& call);

}  // namespace dockherd::agent
