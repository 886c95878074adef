// Who calls, and what kind of user that is. Plain values; must not know how it was found out.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace dockherd::trust {

/// Ordered: each may do what those before it may.
enum class Role {
  monitor,    ///< Reads states and figures, but no variables and no logs.
  viewer,     ///< Reads.
  operator_,  ///< Also makes containers, and acts on their own.
  admin,      ///< Everything.
};

/// "monitor", "viewer", "operator", "admin".
std::string_view to_string(Role role);
std::optional<Role> role_from_string(std::string_view text);

/// One user. Without a name: whoever reaches an agent of a herd without users.
struct Principal {
  Principal() = default;
  Principal(std::string user, Role rights) : name(std::move(user)), role(rights) {}

  std::string name;
  Role role = Role::admin;
  /// Set for an admin's token that is limited to this project. Such a caller has the role monitor,
  /// so that nothing is granted by code that does not know projects.
  std::string project;

  /// "the role viewer of ann", for refusals.
  std::string rights_text() const {
    return project.empty() ? "the role " + std::string(to_string(role)) + " of " + name
                           : "the token of " + name + " for the project " + project;
  }

  bool is_admin() const { return role == Role::admin; }
  bool only_reads() const { return role <= Role::viewer; }
  bool operator==(const Principal&) const = default;
};

}  // namespace dockherd::trust
