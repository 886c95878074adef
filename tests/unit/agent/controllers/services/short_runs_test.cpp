#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/agent/controllers/services/planned_service.hpp"

namespace dockherd::agent {
namespace {

class ScheduledService : public testing::Test, protected PlannedService {
 protected:
  ScheduledService()
      : PlannedService(
            R"({"Labels": {"dockherd.schedule": "@hourly"}, "Mode": {"Replicated": {"Replicas": 1}}})") {
  }

  /// Returns how many runs have begun so far.
  std::int64_t runs_at_minute(std::int64_t minute) {
    now = minute * 60'000;
    settle();
    return service.last_serial;
  }
  void end_run() {
    report_newest("complete").is_final = true;
    plan();
  }
  void deploy_next_image() {
    change(R"({"TaskTemplate": {"ContainerSpec": {"Image": "shop:2"}}})");
  }
};

TEST_F(ScheduledService, runs_at_its_times_and_never_twice_at_once) {
  EXPECT_EQ(runs_at_minute(59), 0);
  EXPECT_EQ(runs_at_minute(60), 1);
  EXPECT_EQ(runs_at_minute(120), 1);
  EXPECT_TRUE(service.runs.was_skipped);
  end_run();
  EXPECT_EQ(runs_at_minute(121), 1);
  EXPECT_EQ(runs_at_minute(189), 2);
  end_run();
  EXPECT_EQ(runs_at_minute(251), 2);
}

TEST_F(ScheduledService, a_release_neither_interrupts_nor_repeats_a_run_and_the_next_waits_for_it) {
  runs_at_minute(60);
  deploy_next_image();
  EXPECT_EQ(runs_at_minute(61), 1);
  EXPECT_THAT(tasks(), testing::ElementsAre(testing::EndsWith("shop:1")));
  end_run();
  hosts[newest().host].presence = Presence::lost;
  is_deploying = true;
  EXPECT_EQ(runs_at_minute(120), 1);
  is_deploying = false;
  EXPECT_EQ(runs_at_minute(150), 2);
  EXPECT_THAT(tasks(), testing::ElementsAre(testing::EndsWith("shop:2")));
}

TEST_F(ScheduledService, a_run_that_cannot_start_does_not_block_the_next) {
  hosts.erase("b");
  hosts.erase("c");
  runs_at_minute(60);
  report_newest("rejected");
  deploy_next_image();
  EXPECT_EQ(runs_at_minute(120), 2);
  EXPECT_THAT(tasks(), testing::ElementsAre("a shop:2"));
}

TEST_F(ScheduledService, does_not_run_while_it_is_stopped) {
  change(R"({"Mode": {"Replicated": {"Replicas": 0}}})");
  EXPECT_EQ(runs_at_minute(60), 0);
  change(R"({"Mode": {"Replicated": {"Replicas": 1}}})");
  EXPECT_EQ(runs_at_minute(61), 0);
}

TEST(OneOffService, is_removed_once_it_is_neither_running_nor_recent) {
  PlannedService run(
      R"({"Labels": {"dockherd.service.one-off": "web"}, "Mode": {"Replicated": {"Replicas": 1}}})");
  run.settle();
  run.now = 3'600'000;
  run.age = std::chrono::hours(1);
  run.plan();
  run.hosts[run.newest().host].presence = Presence::away;
  run.plan();
  run.hosts[run.newest().host].presence = Presence::up;
  run.report_newest("complete").is_final = true;
  run.age = std::chrono::seconds(1);
  run.plan();
  EXPECT_FALSE(run.service.is_removed);
  run.age = std::chrono::hours(1);
  run.plan();
  EXPECT_TRUE(run.service.is_removed);
}

}  // namespace
}  // namespace dockherd::agent
