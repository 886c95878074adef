// What an operator may put into the bodies of calls other than a create. Pure. As in create_policy,
// a member that is not known to be harmless is refused (403) by its name.
#pragma once

#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "trust/users.hpp"

namespace dockherd::trust {

/// POST /containers/{id}/update: permits the restart policy and the like. Memory and CPUs must stay
/// as they were created, because quotas and the host's reservations count them.
Result<void> check_update(const json& body);

/// POST /containers/{id}/exec: permits only unprivileged ones.
Result<void> check_exec(const json& body);

/// POST /networks/create: permits only bridges of the host, without options of their driver.
Result<void> check_network(const json& body);

/// POST /networks/{id}/connect and /disconnect.
Result<void> check_connection(const json& body);

/// POST /volumes/create: permits only the local driver, and without options, as these can mount
/// anything.
Result<void> check_volume(const json& body);

}  // namespace dockherd::trust
