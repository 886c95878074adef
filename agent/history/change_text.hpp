// Says in a few words what a call of a user has changed. Pure.
#pragma once

#include <optional>

#include "http_api/audit_entry.hpp"

namespace dockherd::agent {

/// "stop container web".
struct UserChange {
  std::string verb, kind;
  std::string name;  ///< As the user has given it, so it may be an id. May be empty.

  std::string text() const;
};

/// Nothing for a call that is only a step of another, such as an attach, and for a release, which
/// has events of its own.
std::optional<UserChange> change_in(const http_api::AuditEntry& entry);

}  // namespace dockherd::agent
