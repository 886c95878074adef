// Takes short texts apart. Pure.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dockherd {

/// The pieces between any of these characters, without empty ones.
inline std::vector<std::string_view> split_at(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> pieces;
  while (!text.empty()) {
    const std::string_view piece = text.substr(0, text.find_first_of(separators));
    if (!piece.empty()) pieces.push_back(piece);
    text.remove_prefix(std::min(piece.size() + 1, text.size()));
  }
  return pieces;
}

/// What is before and after the first `separator`; without one, the text and `otherwise`.
inline std::pair<std::string_view, std::string_view> halves_of(std::string_view text,
                                                               char separator,
                                                               std::string_view otherwise = {}) {
  const std::size_t at = text.find(separator);
  return {text.substr(0, at), at == text.npos ? otherwise : text.substr(at + 1)};
}

/// -1 unless the text is 1 to 18 decimal digits.
inline std::int64_t digits_of(std::string_view text) {
  if (text.empty() || text.size() > 18 || text.find_first_not_of("0123456789") != text.npos)
    return -1;
  return std::stoll(std::string(text));
}

/// Nothing unless the whole text is a decimal number that the type can hold.
template <typename Number>
std::optional<Number> number_of(std::string_view text) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

/// Without spaces, tabs and line ends around it.
inline std::string_view trimmed(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  const auto first = text.find_first_not_of(blanks);
  return first == text.npos ? "" : text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

}  // namespace dockherd
