// Which JSON actions users may send, and which limits a create must state so that a quota can count
// it. Pure.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "agent/actions/actions.hpp"
#include "agent/state/herd.hpp"
#include "base/resources.hpp"
#include "trust/user_book.hpp"

namespace dockherd::agent {

/// The users that this host knows; none in a herd without a users file.
const trust::UserBook& users_of(const Herd& herd);

/// Fails with 403 when the caller's role does not have that action at all. Whether the caller may
/// use it on a certain container is decided by the container's host.
Result<void> may_ask(const trust::Principal& caller, const Action& action);

/// Operators may send Docker only the header for a registry; fails for any other.
Result<void> only_registry_headers(const std::vector<std::pair<std::string, std::string>>& headers);

/// How much of a quota a create body asks for.
Resources asked_by(const json& body);

/// Fails with 403 when the quota counts something that the body does not limit.
Result<void> states_what_is_counted(const json& body, const trust::Quota& quota);

}  // namespace dockherd::agent
