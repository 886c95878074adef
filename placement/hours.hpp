// The hours of the week in which a host is offered. Pure.
#pragma once

#include <bitset>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dockherd::placement {

/// 0 for "Sun" or "sunday", to 6; else -1.
int weekday_of(std::string_view word);

/// Without words: always.
class Hours {
 public:
  /// "Mon-Fri 18:00-08:00, Sat-Sun". Times past midnight reach into the next day.
  static std::optional<Hours> of(std::string_view text);

  /// The seconds until they end, in this machine's time zone: 0 outside them, -1 if they never do.
  std::int64_t seconds_left(std::chrono::system_clock::time_point now) const;
  const std::string& text() const { return text_; }

 private:
  static constexpr std::int64_t day = 1'440, week = 7 * day;

  bool open(std::string_view days, std::string_view times);

  std::bitset<week> closed_;  // By the minute, from Sunday.
  std::string text_;
};

}  // namespace dockherd::placement
