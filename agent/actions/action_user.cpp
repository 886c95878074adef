#include "agent/actions/action_user.hpp"

#include "base/json_fields.hpp"
#include "trust/users.hpp"

namespace dockherd::agent {

Result<std::optional<trust::Principal>> take_user(json& action) {
  if (!action.contains("user") && !action.contains("role"))
    return std::optional<trust::Principal>();
  const JsonReader reader(action);
  std::string name = reader.string("user").value_or("");
  const auto role = trust::role_from_string(reader.string("role").value_or(""));
  reader.expect(trust::is_user_name(name) && role, "user", "a user's name beside a role");
  if (!reader.ok()) return reader.error();
  action.erase("user");
  action.erase("role");
  return std::optional(trust::Principal{std::move(name), *role});
}

void put_user(json& action, const std::optional<trust::Principal>& user) {
  if (!user || user->name.empty()) return;
  action["user"] = user->name;
  action["role"] = to_string(user->role);
}

}  // namespace dockherd::agent
