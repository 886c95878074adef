// Reaches into the nested documents of Docker's API. Pure.
#pragma once

#include <initializer_list>
#include <string_view>

#include "base/json_reader.hpp"

namespace dockherd {

/// The member at the end of these keys; null when there is none.
inline const json& member_at(const json& document, std::initializer_list<std::string_view> keys) {
  static const json nothing;
  const json* found = &document;
  for (const std::string_view key : keys) {
    found = find_member(*found, key);
    if (found == nullptr) return nothing;
  }
  return *found;
}

}  // namespace dockherd
