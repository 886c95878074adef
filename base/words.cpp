#include "base/words.hpp"

#include <algorithm>

namespace dockherd {

namespace {

char lower_letter(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

/// Levenshtein distance, with two swapped letters as one edit; for words of a few dozen characters.
std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1), above = row, above_that = row;
  for (std::size_t j = 0; j < row.size(); ++j) row[j] = j;
  const auto same = [&](std::size_t i, std::size_t j) {
    return lower_letter(a[i - 1]) == lower_letter(b[j - 1]);
  };
  for (std::size_t i = 1; i <= a.size(); ++i) {
    above_that.swap(above);
    above.swap(row);
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      row[j] = std::min({above[j] + 1, row[j - 1] + 1, above[j - 1] + (same(i, j) ? 0 : 1)});
      if (i > 1 && j > 1 && same(i, j - 1) && same(i - 1, j))
        row[j] = std::min(row[j], above_that[j - 2] + 1);
    }
  }
  return row[b.size()];
}

}  // namespace

bool is_alphanumeric(std::string_view text, std::string_view others) {
  return std::ranges::all_of(text, [others](char c) {
    return (lower_letter(c) >= 'a' && lower_letter(c) <= 'z') || (c >= '0' && c <= '9') ||
           others.find(c) != others.npos;
  });
}

bool is_plain_name(std::string_view text) {
  return !text.empty() && is_alphanumeric(text.substr(0, 1)) && is_alphanumeric(text, "_.-");
}

std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& letter : lower) letter = lower_letter(letter);
  return lower;
}

bool same_word(std::string_view left, std::string_view right) {
  return std::equal(left.begin(), left.end(), right.begin(), right.end(),
                    [](char a, char b) { return lower_letter(a) == lower_letter(b); });
}

std::optional<std::string_view> nearest_word(std::string_view word,
                                             const std::vector<std::string_view>& known) {
  if (word.size() > 64) return std::nullopt;
  const auto nearest = std::ranges::min_element(
      known, [&](auto a, auto b) { return edit_distance(word, a) < edit_distance(word, b); });
  if (nearest == known.end()) return std::nullopt;
  const std::size_t edits = edit_distance(word, *nearest);
  // Two edits make any word of two letters out of any other.
  if (edits > 2 || edits >= std::max(word.size(), nearest->size())) return std::nullopt;
  return *nearest;
}

}  // namespace dockherd
