#include "base/durations.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace dockherd {

namespace {

constexpr std::pair<std::string_view, std::int64_t> time_units[] = {
    {"ms", 1}, {"d", 86'400'000}, {"h", 3'600'000}, {"m", 60'000}, {"s", 1'000}};
constexpr double longest_milliseconds = 100 * 365 * 86'400'000.0;

}  // namespace

std::optional<std::chrono::milliseconds> duration_of(std::string_view text) {
  double sum = 0;
  do {
    double number = -1;
    const char* end = text.data() + text.size();
    text = {std::from_chars(text.data(), end, number, std::chars_format::fixed).ptr, end};
    const auto* unit = std::ranges::find_if(
        time_units, [text](const auto& each) { return text.starts_with(each.first); });
    if (!(number >= 0) || unit == std::end(time_units)) return std::nullopt;
    sum += number * static_cast<double>(unit->second);
    text.remove_prefix(unit->first.size());
  } while (!text.empty());
  if (sum > longest_milliseconds) return std::nullopt;
  return std::chrono::milliseconds(std::llround(sum));
}

std::string duration_text(std::int64_t seconds) {
  std::string text;
  for (const auto& [name, milliseconds] : time_units) {
    const std::int64_t each = milliseconds / 1'000;
    if (each == 0) continue;
    const bool is_last = !text.empty();
    if (seconds >= each) text.append(std::to_string(seconds / each)).append(name);
    if (is_last) break;
    seconds %= each;
  }
  return text.empty() ? "0s" : text;
}

}  // namespace dockherd
