#include "agent/history/usage_table.hpp"

#include <gmock/gmock.h>

#include "agent/problems/linux_machine.hpp"
#include "tests/unit/agent/history/history_file.hpp"

namespace dockherd::agent {
namespace {

class UsageFile : public HistoryFile {
 protected:
  /// One minute in which the service uses half a CPU and 1 MiB, and answers ten requests.
  void add_minute(std::int64_t time, bool has_service = true) {
    UsageSamples samples{{{}, {60'000, 60'000, 0, 60L * 500, 0, 0, 0}}};
    if (has_service) samples[{"shop_web", "shop", "ann"}] = {0, 30'000, 60L * 1'024, 0, 60, 10, 1};
    ASSERT_TRUE(add_usage(file, time, samples));
  }
  std::vector<model::UsagePoint> points(std::int64_t step, const char* project = "shop",
                                        const char* owner = "") {
    return read_usage(file, {project, "", owner, 0, step}).value();
  }
};

TEST_F(UsageFile, averages_over_the_time_that_the_host_has_measured) {
  add_minute(3'630);
  add_minute(3'690, false);
  EXPECT_EQ(json(points(60)),
            json(std::vector<model::UsagePoint>{{3'600, 0.5, 1 << 20, 0, 1'024, 10, 1},
                                                {3'660, 0, 0, 0, 0, 0, 0}}));
  const model::UsagePoint both{3'600, 0.25, 1 << 19, 0, 512, 10, 1};
  for (const std::int64_t step : {300, 3'600}) EXPECT_EQ(json(points(step)), json::array({both}));
  EXPECT_EQ(points(300, "").at(0).disk_used_bytes, 500 << 20);
  EXPECT_THAT(points(60, "shop", "bob"), testing::IsEmpty());
  EXPECT_EQ(merge_points(points(60), points(300)).at(0).cpus, 0.75);
}

TEST_F(UsageFile, keeps_minutes_for_a_day_and_quarters_for_a_week_within_a_number_of_rows) {
  constexpr std::int64_t day = fine_seconds;
  for (std::int64_t number = 1; number <= 10; ++number) add_minute(number * day, number == 1);
  ASSERT_TRUE(trim_usage(file, 10 * day));
  EXPECT_EQ(points(fine_step, "").size(), 2u);
  EXPECT_EQ(points(coarse_step, "").size(), 8u);
  EXPECT_EQ(file.value_of("SELECT count(*) FROM subjects").value(), "1");
  ASSERT_TRUE(trim_usage(file, 10 * day, 3));
  EXPECT_EQ(points(coarse_step, "").at(0).time, 8 * day);
}

TEST(UsageSteps, give_at_most_300_points_of_what_is_still_stored) {
  for (std::int64_t seconds = 60; seconds <= coarse_seconds; seconds += 600) {
    const std::int64_t step = step_for(seconds);
    EXPECT_LE(seconds / step, 300) << seconds;
    EXPECT_EQ(step % (seconds > fine_seconds ? coarse_step : fine_step), 0) << seconds;
  }
}

TEST(MachineLoadText, counts_busy_time_and_memory_that_cannot_be_freed) {
  const std::string memory = "MemTotal:  4000 kB\nMemFree:  100 kB\nMemAvailable:  3000 kB\n";
  const MachineLoad load = machine_load_in("cpu  100 20 30 9000 500 4 6 0 0 0\ncpu0 1", memory, 100)
                               .value_or(MachineLoad());
  EXPECT_EQ(load.cpu_ms, 1'600);
  EXPECT_EQ(load.memory_bytes, 1'000 * 1'024);
  EXPECT_FALSE(machine_load_in("", memory, 100));
}

}  // namespace
}  // namespace dockherd::agent
