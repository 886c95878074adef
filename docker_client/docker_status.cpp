#include "docker_client/docker_status.hpp"

#include <algorithm>
#include <optional>

#include "base/split.hpp"
#include "base/time_parts.hpp"

namespace dockherd::docker_client {

namespace {

std::string counted(long long count, const char* unit) {
  return std::to_string(count) + " " + unit;
}

/// Takes `digits` digits off the front of `text`.
std::optional<int> take_number(std::string_view& text, std::size_t digits) {
  if (text.size() < digits) return std::nullopt;
  const auto number = number_of<int>(text.substr(0, digits));
  if (!number || *number < 0) return std::nullopt;
  text.remove_prefix(digits);
  return number;
}

bool take(std::string_view& text, char expected) {
  if (text.empty() || text.front() != expected) return false;
  text.remove_prefix(1);
  return true;
}

}  // namespace

std::string human_duration(std::chrono::nanoseconds duration) {
  const long long seconds =
      std::max<long long>(0, std::chrono::duration_cast<std::chrono::seconds>(duration).count());
  if (seconds < 1) return "Less than a second";
  if (seconds == 1) return "1 second";
  if (seconds < 60) return counted(seconds, "seconds");
  const long long minutes = seconds / 60;
  if (minutes == 1) return "About a minute";
  if (minutes < 60) return counted(minutes, "minutes");
  // Hours round to the nearest, all larger units down.
  const long long hours = (seconds + 1800) / 3600;
  if (hours == 1) return "About an hour";
  if (hours < 48) return counted(hours, "hours");
  constexpr long long day = 24;
  if (hours < day * 7 * 2) return counted(hours / day, "days");
  if (hours < day * 30 * 2) return counted(hours / day / 7, "weeks");
  if (hours < day * 365 * 2) return counted(hours / day / 30, "months");
  return counted(seconds / 3600 / day / 365, "years");
}

WallTime parse_docker_time(std::string_view text) {
  using namespace std::chrono;
  std::optional<int> parts[6];
  const std::size_t digits[6] = {4, 2, 2, 2, 2, 2};
  const char after[6] = {'-', '-', 'T', ':', ':', '\0'};
  for (std::size_t part = 0; part < 6; ++part) {
    parts[part] = take_number(text, digits[part]);
    if (!parts[part] || (after[part] != '\0' && !take(text, after[part]))) return {};
  }
  const auto fraction = take_fraction(text);
  const auto offset = take_zone(text);
  const year_month_day date{year{*parts[0]}, month{static_cast<unsigned>(*parts[1])},
                            day{static_cast<unsigned>(*parts[2])}};
  // What nanoseconds in 64 bits can hold ends in April 2262.
  const bool in_range = date.year() >= year(1970) && date.year() < year(2262);
  if (!fraction || !offset || !text.empty() || !date.ok() || !in_range) return {};
  const auto exact = sys_days(date) + hours(*parts[3]) + minutes(*parts[4]) + seconds(*parts[5]) +
                     *fraction - *offset;
  return time_point_cast<WallTime::duration>(exact);
}

}  // namespace dockherd::docker_client
