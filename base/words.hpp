// Checks and compares words by their ASCII letters, whatever the locale is. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dockherd {

/// Whether the text has only letters, digits and characters of `others`.
bool is_alphanumeric(std::string_view text, std::string_view others = "");

/// Docker's rule for names: a letter or digit, then letters, digits, "_", "." and "-".
bool is_plain_name(std::string_view text);

std::string lower_case(std::string_view text);

/// Ignores case.
bool same_word(std::string_view left, std::string_view right);

/// The word of `known` that a mistyped `word` probably means: the nearest within two edits.
std::optional<std::string_view> nearest_word(std::string_view word,
                                             const std::vector<std::string_view>& known);

}  // namespace dockherd
