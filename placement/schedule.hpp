// Cron's five fields, in UTC. Pure.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <optional>
#include <string_view>

namespace dockherd::placement {

class Schedule {
 public:
  /// "*/5 8-18 * * mon-fri", "@daily". Nothing for other text, and for a day that never comes.
  static std::optional<Schedule> of(std::string_view text);

  /// The first time after that one, in seconds since 1970; 0: there is none.
  std::int64_t next_after(std::int64_t time) const;

 private:
  std::array<std::bitset<60>, 5> fields_;
  bool takes_either_day_ = false;  // Days of both the month and the week are named.
};

}  // namespace dockherd::placement
