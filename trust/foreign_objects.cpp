#include "trust/foreign_objects.hpp"

#include <algorithm>

#include "base/split.hpp"

namespace dockherd::trust {

namespace {

std::string_view value_in(const ObjectLabels& labels, std::string_view key) {
  const auto found = labels.find(std::string(key));
  return found == labels.end() ? std::string_view() : found->second;
}

Error belongs_to_operator(const OwnedObject& object, std::string_view label) {
  Error error(errc::docker_refused,
              "the " + object.kind + " " + object.name + " belongs to the operator " +
                  object.owner +
                  ". Remove it or choose another name. If you do mean this one, add the label " +
                  std::string(label) + "=" + object.owner);
  error.docker_status = 409;
  return error;
}

}  // namespace

bool is_operators(const UserBook& users, const std::string& owner) {
  return is_user_name(owner) && !users.is_admins(owner);
}

Result<void> check_use(const UserBook& users, const ObjectLabels& labels,
                       const OwnedObject& object) {
  if (!is_operators(users, object.owner) ||
      std::ranges::contains(split_at(value_in(labels, trust_label), ", "), object.owner))
    return {};
  return belongs_to_operator(object, trust_label);
}

Result<void> check_overwrite(const UserBook& users, const Principal& caller,
                             const ObjectLabels& labels, const OwnedObject& object) {
  if (!is_operators(users, object.owner) || caller.name == object.owner ||
      value_in(labels, owner_label) == object.owner)
    return {};
  return belongs_to_operator(object, owner_label);
}

OwnedObject image_object(const UserBook& users, const std::string& image) {
  std::vector<std::string_view> parts = split_at(image, "/");
  if (parts.size() == 3 && (parts[0] == "docker.io" || parts[0] == "index.docker.io"))
    parts.erase(parts.begin());
  const std::string name(parts.size() == 2 ? parts[0] : "");
  const User* const user = users.find(name);
  return {"image", image, user != nullptr && user->quota.image_bytes ? name : ""};
}

}  // namespace dockherd::trust
