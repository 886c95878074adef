#include "placement/schedule.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::placement {
namespace {

// In Berlin, the clocks jump from 2:00 to 3:00 at the first moment, and from 3:00 to 2:00 at the
// second.
constexpr std::int64_t spring = 1'806'195'600, autumn = 1'824'944'400;

/// The next three times, in minutes from `change`.
std::vector<std::int64_t> minutes_around(const std::string& fields, std::int64_t change,
                                         std::int64_t from_minute) {
  const Schedule schedule = Schedule::of("CRON_TZ=Europe/Berlin " + fields).value();
  std::vector<std::int64_t> minutes;
  for (std::int64_t time = change + 60 * from_minute; minutes.size() < 3;)
    minutes.push_back(((time = schedule.next_after(time)) - change) / 60);
  return minutes;
}

TEST(ZonedSchedule, a_skipped_time_comes_when_the_clocks_jump) {
  EXPECT_THAT(minutes_around("30 2 * * *", spring, -1'440), testing::ElementsAre(-1'410, 0, 1'410));
}

TEST(ZonedSchedule, a_repeated_time_comes_once_unless_every_hour_has_it) {
  EXPECT_THAT(minutes_around("30 2 * * *", autumn, -60), testing::ElementsAre(-30, 1'470, 2'910));
  EXPECT_THAT(minutes_around("30 * * * *", autumn, -60), testing::ElementsAre(-30, 30, 90));
  EXPECT_THAT(minutes_around("* * * * *", autumn, -2), testing::ElementsAre(-1, 0, 1));
}

TEST(ZonedSchedule, only_names_of_zones_are_accepted) {
  EXPECT_EQ(Schedule::of(" TZ=Asia/Kolkata\t@daily ").value().next_after(0), 66'600);
  for (const std::string zone :
       {"", "Europe", "Europe/Atlantis", "localtime", "/etc/passwd", "Europe/../UTC"})
    EXPECT_FALSE(Schedule::of("CRON_TZ=" + zone + " @daily")) << zone;
}

}  // namespace
}  // namespace dockherd::placement
