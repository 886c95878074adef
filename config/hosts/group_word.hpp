// Which names a host or a herd may have. Pure.
#pragma once

#include <string_view>

#include "base/words.hpp"

namespace dockherd::config {

/// Names of hosts, herds and cluster addresses become parts of ZRE group names: 1 to 128 letters,
/// digits or "._-".
inline bool is_group_word(std::string_view text) {
  return !text.empty() && text.size() <= 128 && is_alphanumeric(text, "._-");
}

inline constexpr std::string_view group_word_rule = "1 to 128 letters, digits or \"._-\"";

}  // namespace dockherd::config
