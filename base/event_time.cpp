#include "base/event_time.hpp"

#include <algorithm>
#include <limits>

#include "base/split.hpp"

namespace dockherd {

namespace {

constexpr std::size_t decimals = 9;
constexpr std::int64_t most_seconds = 9'000'000'000;

std::optional<std::int64_t> whole_number(std::string_view digits) {
  const auto number = number_of<std::int64_t>(digits);
  return number < 0 ? std::nullopt : number;
}

}  // namespace

std::optional<std::int64_t> read_event_time(std::string_view text) {
  const auto point = text.find('.');
  const auto seconds = whole_number(text.substr(0, point));
  if (!seconds || *seconds > most_seconds) return std::nullopt;
  if (point == text.npos) return *seconds * nanos_per_second;
  std::string fraction(text.substr(point + 1));
  if (fraction.empty() || fraction.size() > decimals) return std::nullopt;
  fraction.resize(decimals, '0');
  const auto nanoseconds = whole_number(fraction);
  if (!nanoseconds) return std::nullopt;
  return *seconds * nanos_per_second + *nanoseconds;
}

std::string event_time_text(std::int64_t nanoseconds) {
  nanoseconds = std::max<std::int64_t>(nanoseconds, 0);
  std::string fraction = std::to_string(nanoseconds % nanos_per_second);
  fraction.insert(0, decimals - fraction.size(), '0');
  return std::to_string(nanoseconds / nanos_per_second) + "." + fraction;
}

std::int64_t moment_after(std::int64_t nanoseconds) {
  constexpr auto last = std::numeric_limits<std::int64_t>::max();
  return nanoseconds == last ? last : nanoseconds + 1;
}

}  // namespace dockherd
