// Decides who gets a user's objects when that user is removed, or gets another role. Pure.
#pragma once

#include <optional>
#include <set>

#include "base/json_reader.hpp"
#include "trust/user_book.hpp"

namespace dockherd::agent {

struct RoleChange {
  std::string user;
  std::optional<trust::Role> role;  ///< Afterwards. Nothing: there is no such user then.
  bool was_admins = false;          ///< The admins owned the objects before.
  std::optional<bool> transfer;     ///< What the caller has asked for.
};

/// `changes` are those of change-settings. Invalid entries are left out.
std::vector<RoleChange> role_changes_in(const json& changes, const trust::UserBook& users);

/// Whether the `objects` are transferred to the admins. Fails if an operator would get the admins'
/// objects without the caller having asked for that.
Result<bool> decide_transfer(const RoleChange& change, const std::set<std::string>& objects);

}  // namespace dockherd::agent
