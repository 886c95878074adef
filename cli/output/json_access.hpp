// Reads members of the herd's answers, any of which may be missing. Pure.
#pragma once

#include <string_view>

#include "base/json_path.hpp"

namespace dockherd::cli {

/// The member, or null when `object` has no such member or is not an object. Case-sensitive.
inline const json& member(const json& object, std::string_view key) {
  static const json none;
  const auto found = object.find(key);
  return found == object.end() ? none : *found;
}

/// The member if it is a text, else "".
inline std::string text_member(const json& object, std::string_view key) {
  return text_at(member(object, key), {});
}

/// The member if it is a number, else 0.
inline double number_member(const json& object, std::string_view key) {
  return member(object, key).is_number() ? member(object, key).get<double>() : 0;
}

/// The elements of the member if it is a list, else an empty one.
inline const json& list_member(const json& object, std::string_view key) {
  static const json none = json::array();
  return member(object, key).is_array() ? member(object, key) : none;
}

}  // namespace dockherd::cli
