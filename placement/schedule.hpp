// Cron's five fields, in UTC or in a time zone of the system's database.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dockherd::placement {

/// Whether the text of a schedule names a time zone, which earlier releases do not understand.
inline bool names_time_zone(std::string_view schedule) {
  return schedule.find("TZ=") != schedule.npos;
}

/// What a schedule must look like, for errors.
inline constexpr const char* schedule_rule =
    R"(cron's five fields, as "30 2 * * mon-fri", or @hourly, @daily, @weekly or @monthly. )"
    R"(It is in UTC unless it begins with a zone of tzdata, as in "CRON_TZ=Europe/Berlin @daily")";

class Schedule {
 public:
  /// "*/5 8-18 * * mon-fri", "@daily", "CRON_TZ=Europe/Berlin 30 2 * * *". Nothing for other text,
  /// for an unknown zone, and for a day that never comes.
  static std::optional<Schedule> of(std::string_view text);

  /// The first time after that one, in seconds since 1970; 0: there is none. A time that the clocks
  /// skip comes when they jump. One that they repeat comes once, unless the schedule has every
  /// hour.
  std::int64_t next_after(std::int64_t time) const;
  /// The last time after `since` that has come by `now`; 0 if there is none, or if it was missed by
  /// more than ten minutes.
  std::int64_t due(std::int64_t since, std::int64_t now) const;

 private:
  std::int64_t next_on_the_clock(std::int64_t time) const;

  std::string zone_;  // Empty: UTC.
  std::array<std::bitset<60>, 5> fields_;
  bool takes_either_day_ = false;  // Days of both the month and the week are named.
};

}  // namespace dockherd::placement
