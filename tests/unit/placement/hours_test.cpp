#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <ctime>

#include "base/durations.hpp"
#include "placement/hours.hpp"

namespace dockherd::placement {

namespace {

TEST(Hours, reach_over_midnight_and_the_weekend) {
  const auto left = [](int day, int hour) {
    std::tm local{};
    local.tm_year = 124;  // It began with a Monday.
    local.tm_mday = day;
    local.tm_hour = hour;
    local.tm_isdst = -1;
    return duration_text(
        Hours::of("Mon-Fri 18:00-8, sat-Sunday")
            .value()
            .seconds_left(std::chrono::system_clock::from_time_t(std::mktime(&local))));
  };
  EXPECT_EQ(left(1, 17), "0s");
  EXPECT_EQ(left(1, 18), "14h");
  EXPECT_EQ(left(5, 20), "2d4h");
  for (const char* wrong : {"", "nights", "Mon 18", "Mon 8-25", "Mon Tue 8-9"})
    EXPECT_FALSE(Hours::of(wrong)) << wrong;
}

}  // namespace

}  // namespace dockherd::placement
