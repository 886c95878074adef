#include "agent/api/role_changes.hpp"

#include <fmt/format.h>

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

std::vector<RoleChange> role_changes_in(const json& changes, const trust::UserBook& users) {
  std::set<std::string> names;
  for (const auto& [key, value] : changes.items()) {
    const auto [kind, name] = halves_of(key, '/');
    if ((kind == "user" || kind == "transfer") && trust::is_user_name(name) && users.in_use())
      names.emplace(name);
  }
  std::vector<RoleChange> all;
  for (const std::string& name : names) {
    const trust::User* const user = users.find(name);
    const auto before = user == nullptr ? std::nullopt : std::optional(user->role);
    RoleChange change{name, before, users.is_admins(name), std::nullopt};
    if (const auto entry = changes.find("user/" + name); entry != changes.end())
      change.role = trust::role_from_string(find_text(*entry, "role"));
    if (const auto entry = changes.find("transfer/" + name); entry != changes.end())
      change.transfer = *entry == true;
    if (change.role != before || change.transfer.has_value()) all.push_back(std::move(change));
  }
  return all;
}

Result<bool> decide_transfer(const RoleChange& change, const std::set<std::string>& objects) {
  if (change.role != trust::Role::operator_) return change.transfer.value_or(change.was_admins);
  if (change.transfer == true)
    return bad_field("changes", "an operator's objects cannot be transferred: remove " +
                                    change.user + ", or change the role to viewer first");
  if (!change.was_admins || objects.empty() || change.transfer.has_value()) return false;
  return bad_field(
      "changes",
      fmt::format("an operator named {0} would own these objects of the admins: {1}. Use another "
                  "name (--rename NEW), or hand the objects over (--keep-objects; "
                  "\"transfer/{0}\": false in the API)",
                  change.user, shortened(join({objects.begin(), objects.end()}), 1'000)));
}

}  // namespace dockherd::agent
