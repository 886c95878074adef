// Keeps an admin from using an operator's object by accident. Names are shared by all users, so an
// operator could create one that an admin's next deploy will use. Pure.
#pragma once

#include <map>
#include <string>

#include "trust/user_book.hpp"

namespace dockherd::trust {

/// On an admin's container or service: the operators whose objects it may use, separated by commas.
inline constexpr const char* trust_label = "dockherd.trust";

using ObjectLabels = std::map<std::string, std::string>;

struct OwnedObject {
  std::string kind, name, owner;
};

/// Also true for a removed operator, whose containers may still run.
bool is_operators(const UserBook& users, const std::string& owner);

/// Whether an admin's container or service with these labels may use the object. Fails with a 409.
Result<void> check_use(const UserBook& users, const ObjectLabels& labels,
                       const OwnedObject& object);

/// Whether the caller may overwrite or recreate the object. For that of another operator, the new
/// `labels` must name its owner. Fails with a 409.
Result<void> check_overwrite(const UserBook& users, const Principal& caller,
                             const ObjectLabels& labels, const OwnedObject& object);

/// Its owner is the user who can build an image of that name; empty: nobody.
OwnedObject image_object(const UserBook& users, const std::string& image);

}  // namespace dockherd::trust
