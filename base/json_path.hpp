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

/// The same for a count or a size; 0 when it is anything else, as Docker's -1 for "not known".
inline std::uint64_t amount_at(const json& document, std::initializer_list<std::string_view> keys) {
  const json& amount = member_at(document, keys);
  return amount.is_number_integer() && amount > 0 ? amount.get<std::uint64_t>() : 0;
}

}  // namespace dockherd
