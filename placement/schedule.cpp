#include "placement/schedule.hpp"

// Debian's Abseil includes <ciso646>, which C++20 has removed.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wcpp"
#include <absl/time/time.h>
#pragma GCC diagnostic pop

#include <algorithm>
#include <ctime>
#include <filesystem>

#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "placement/hours.hpp"

namespace dockherd::placement {

namespace {

enum CronField : std::size_t { cron_minute, cron_hour, cron_day, cron_month, cron_weekday };

constexpr std::pair<std::int64_t, std::int64_t> cron_ranges[] = {
    {0, 59}, {0, 23}, {1, 31}, {1, 12}, {0, 7}};
constexpr std::pair<std::string_view, std::string_view> cron_words[] = {{"@hourly", "0 * * * *"},
                                                                        {"@daily", "0 0 * * *"},
                                                                        {"@weekly", "0 0 * * 0"},
                                                                        {"@monthly", "0 0 1 * *"},
                                                                        {"@yearly", "0 0 1 1 *"}};
constexpr std::int64_t seconds_a_day = 86'400;
/// The longest gap between two times: from one 29th of February to the next.
constexpr std::int64_t longest_gap = seconds_a_day * 366 * 8;

constexpr std::int64_t max_clock_change = 7'200, max_catch_up = 600;
constexpr std::size_t max_zone_name_bytes = 64;

/// Abseil would also take paths, and would remember each name that it has not found.
bool is_time_zone(const std::string& name) {
  std::error_code ignored;
  absl::TimeZone zone;
  return !name.empty() && name.size() <= max_zone_name_bytes && name.front() >= 'A' &&
         name.front() <= 'Z' && is_alphanumeric(name, "/_+-") && name.find("//") == name.npos &&
         std::filesystem::is_regular_file("/usr/share/zoneinfo/" + name, ignored) &&
         absl::LoadTimeZone(name, &zone);
}

std::int64_t cron_value(std::string_view word, std::size_t field) {
  if (field == cron_weekday && digits_of(word) < 0) return weekday_of(word);
  const auto months = split_at("jan feb mar apr may jun jul aug sep oct nov dec", " ");
  const auto month =
      std::ranges::find_if(months, [word](std::string_view name) { return same_word(word, name); });
  return field == cron_month && month != months.end() ? month - months.begin() + 1
                                                      : digits_of(word);
}

/// None when the text is wrong.
std::bitset<60> cron_values(std::string_view text, std::size_t field) {
  std::bitset<60> values;
  const auto [low, high] = cron_ranges[field];
  for (const std::string_view part : split_at(text, ",")) {
    const auto [range, every] = halves_of(part, '/', "1");
    const auto [from, to] = halves_of(range, '-', range == part ? range : "*");
    const std::int64_t first = from == "*" ? low : cron_value(from, field), step = digits_of(every);
    std::int64_t last = to == "*" ? high : cron_value(to, field);
    if (field == cron_weekday && last == 0 && first > 0) last = high;
    if (first < low || last > high || last < first || step < 1) return {};
    for (std::int64_t each = first; each <= last; each += step)
      values.set(static_cast<std::size_t>(field == cron_weekday ? each % 7 : each));
  }
  return values;
}

}  // namespace

std::optional<Schedule> Schedule::of(std::string_view text) {
  Schedule schedule;
  text = trimmed(text);
  if (text.starts_with("CRON_TZ=") || text.starts_with("TZ=")) {
    const std::size_t end = std::min(text.find_first_of(" \t"), text.size());
    schedule.zone_ = halves_of(text.substr(0, end), '=').second;
    if (!is_time_zone(schedule.zone_)) return std::nullopt;
    text = trimmed(text.substr(end));
  }
  for (const auto& [word, meaning] : cron_words)
    if (text == word) text = meaning;
  const auto words = split_at(text, " \t");
  if (words.size() != schedule.fields_.size()) return std::nullopt;
  for (std::size_t field = 0; field < words.size(); ++field) {
    schedule.fields_[field] = cron_values(words[field], field);
    if (schedule.fields_[field].none()) return std::nullopt;
  }
  schedule.takes_either_day_ =
      !words[cron_day].starts_with('*') && !words[cron_weekday].starts_with('*');
  if (schedule.next_on_the_clock(0) == 0) return std::nullopt;
  return schedule;
}

std::int64_t Schedule::next_after(std::int64_t time) const {
  absl::TimeZone zone;
  if (zone_.empty() || !absl::LoadTimeZone(zone_, &zone)) return next_on_the_clock(time);
  const bool has_every_hour = fields_[cron_hour].count() == 24;
  std::int64_t earliest = 0;
  const auto consider = [&](absl::Time moment) {
    const std::int64_t seconds = absl::ToUnixSeconds(moment);
    if (seconds > time && (earliest == 0 || seconds < earliest)) earliest = seconds;
    return seconds > time;
  };
  // The search begins early, because the clock may be about to go back.
  for (std::int64_t shown = time + zone.At(absl::FromUnixSeconds(time)).offset - max_clock_change;
       (shown = next_on_the_clock(shown)) != 0;) {
    using Moments = absl::TimeZone::TimeInfo;
    const Moments moments = zone.At(absl::CivilSecond(1970, 1, 1) + shown);
    if (moments.kind == Moments::REPEATED && has_every_hour) consider(moments.post);
    if (consider(moments.kind == Moments::SKIPPED ? moments.trans : moments.pre)) break;
  }
  return earliest;
}

std::int64_t Schedule::due(std::int64_t since, std::int64_t now) const {
  std::int64_t last = 0;
  for (std::int64_t next = std::max(since, now - max_catch_up);
       (next = next_after(next)) != 0 && next <= now;)
    last = next;
  return last;
}

/// Both times are what a clock in the zone shows, in seconds since 1970.
std::int64_t Schedule::next_on_the_clock(std::int64_t time) const {
  const auto has = [this](CronField field, int value) {
    return fields_[field][static_cast<std::size_t>(value)];
  };
  for (std::int64_t next = time, step = 60; next - time < longest_gap;) {
    next += step - next % step;
    const auto moment = static_cast<std::time_t>(next);
    std::tm is{};
    ::gmtime_r(&moment, &is);
    const bool by_date = has(cron_day, is.tm_mday), by_weekday = has(cron_weekday, is.tm_wday);
    const bool is_the_day = has(cron_month, is.tm_mon + 1) &&
                            (takes_either_day_ ? by_date || by_weekday : by_date && by_weekday);
    step = !is_the_day ? seconds_a_day : has(cron_hour, is.tm_hour) ? 60 : 3'600;
    if (step == 60 && has(cron_minute, is.tm_min)) return next;
  }
  return 0;
}

}  // namespace dockherd::placement
