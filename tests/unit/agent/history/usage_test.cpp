#include "agent/history/usage_table.hpp"

#include <gmock/gmock.h>
#include <fstream>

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

/// The files are as the kernel's documentation describes them.
class Cgroups : public HistoryFile {
 protected:
  void write(const std::filesystem::path& name, const char* text) {
    std::filesystem::create_directories((folder / name).parent_path());
    std::ofstream(folder / name) << text;
  }

  CgroupReader reader{folder};
};

TEST_F(Cgroups, of_version_2_under_systemd_are_found_and_read) {
  write("cgroup.controllers", "cpu io memory\n");
  EXPECT_FALSE(reader.read("abc"));
  const std::filesystem::path scope = "system.slice/docker-abc.scope";
  write(scope / "cpu.stat", "usage_usec 2500000\nuser_usec 2000000\n");
  write(scope / "memory.current", "9000\n");
  write(scope / "memory.stat", "anon 5000\ninactive_file 3000\nactive_file 1000\n");
  write(scope / "io.stat", "8:16 rbytes=1 wbytes=20 rios=7\n8:0 rbytes=300 wbytes=4000 rios=7\n");
  EXPECT_EQ(reader.read("abc"), (ContainerLoad{2'500, 6'000, 4'321}));
  EXPECT_FALSE(reader.read("ab"));
}

TEST_F(Cgroups, of_version_1_are_found_and_read) {
  write("cpuacct/docker/abc/cpuacct.usage", "2500000000\n");
  write("memory/docker/abc/memory.usage_in_bytes", "9000\n");
  write("memory/docker/abc/memory.stat", "inactive_file 1000\ntotal_inactive_file 3000\n");
  write("blkio/docker/abc/blkio.throttle.io_service_bytes_recursive",
        "8:0 Read 1\n8:0 Write 20\n8:0 Total 21\n8:16 Read 300\n8:16 Write 0\nTotal 321\n");
  EXPECT_EQ(reader.read("abc"), (ContainerLoad{2'500, 6'000, 321}));
}

}  // namespace
}  // namespace dockherd::agent
