#include "placement/hours.hpp"

#include <ctime>

#include "base/split.hpp"
#include "base/words.hpp"

namespace dockherd::placement {

namespace {

std::int64_t minute_of_day(std::string_view text) {
  const auto [hours, minutes] = halves_of(text, ':', "0");
  const std::int64_t hour = digits_of(hours), minute = digits_of(minutes);
  return hour < 0 || hour > 24 || minute < 0 || minute > (hour == 24 ? 0 : 59) ? -1
                                                                               : hour * 60 + minute;
}

}  // namespace

int weekday_of(std::string_view word) {
  int number = 0;
  for (const std::string_view name :
       {"sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"}) {
    if (same_word(word, name) || same_word(word, name.substr(0, 3))) return number;
    ++number;
  }
  return -1;
}

bool Hours::open(std::string_view days, std::string_view times) {
  const auto [first_day, last_day] = halves_of(days, '-', days);
  const auto [from, to] = halves_of(times, '-');
  const std::int64_t first = weekday_of(first_day), last = weekday_of(last_day),
                     begin = minute_of_day(from), end = minute_of_day(to);
  if (first < 0 || last < 0 || begin < 0 || end < 0) return false;
  for (std::int64_t each = first; each <= (last < first ? last + 7 : last); ++each) {
    for (std::int64_t minute = begin; minute < (end <= begin ? end + day : end); ++minute)
      closed_.reset(static_cast<std::size_t>((each * day + minute) % week));
  }
  return true;
}

std::optional<Hours> Hours::of(std::string_view text) {
  Hours hours;
  hours.text_ = text;
  hours.closed_.set();
  for (const std::string_view part : split_at(text, ",")) {
    const auto words = split_at(part, " ");
    const bool is_read = words.size() == 1
                             ? hours.open(words[0], "0-24") || hours.open("sun-sat", words[0])
                             : words.size() == 2 && hours.open(words[0], words[1]);
    if (!is_read) return std::nullopt;
  }
  if (hours.closed_.all()) return std::nullopt;
  return hours;
}

std::int64_t Hours::seconds_left(std::chrono::system_clock::time_point now) const {
  if (closed_.none()) return -1;
  const std::time_t time = std::chrono::system_clock::to_time_t(now);
  std::tm local{};
  ::localtime_r(&time, &local);
  const std::int64_t minute = local.tm_wday * day + std::int64_t{local.tm_hour} * 60 + local.tm_min;
  std::int64_t left = 0;
  while (!closed_[static_cast<std::size_t>((minute + left) % week)]) ++left;
  return left == 0 ? 0 : left * 60 - local.tm_sec;
}

}  // namespace dockherd::placement
