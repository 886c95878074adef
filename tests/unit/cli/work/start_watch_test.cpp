#include "cli/work/start_watch.hpp"

#include <gtest/gtest.h>

namespace dockherd::cli {
namespace {

using namespace std::chrono_literals;
using Watched = WatchedContainer::State;

std::string verdict_text(const std::optional<StartWatch::Verdict>& verdict) {
  if (!verdict) return "waits";
  return (verdict->has_failed ? "failed: " : "done: ") + verdict->message;
}

json task_in_slot(int slot, const char* created, const char* desired, json status) {
  return {{"ID", created},
          {"Slot", slot},
          {"CreatedAt", created},
          {"DesiredState", desired},
          {"Status", std::move(status)}};
}

TEST(StartWatch, ends_when_all_have_kept_running) {
  StartWatch watch;
  const WatchedContainer db{"db", Watched::running, "1"}, idle{"init", Watched::idle};
  EXPECT_EQ(verdict_text(watch.update({db, idle, {"side"}}, 0s, false)), "waits");
  const std::vector<WatchedContainer> all{db, idle, {"side", Watched::running, "1"}};
  EXPECT_EQ(verdict_text(watch.update(all, 2s, false)), "waits");
  EXPECT_EQ(verdict_text(watch.update(all, 6s, false)), "waits");
  EXPECT_EQ(verdict_text(watch.update(all, 7s, false)), "done: ");
  EXPECT_EQ(verdict_text(StartWatch().update({idle}, 0s, false)), "done: ");
}

TEST(StartWatch, gives_the_last_error_of_a_container_that_keeps_crashing) {
  StartWatch watch;
  watch.update({{"db", Watched::down, "", "non-zero exit (7)"}}, 0s, false);
  EXPECT_EQ(verdict_text(watch.update({{"db", Watched::running, "1"}}, 1s, false)), "waits");
  EXPECT_EQ(verdict_text(watch.update({{"db", Watched::running, "2"}}, 44s, false)), "waits");
  EXPECT_EQ(verdict_text(watch.update({{"db", Watched::running, "2"}}, 45s, true)), "waits");
  EXPECT_EQ(verdict_text(watch.update({{"db", Watched::running, "3"}}, 46s, true)),
            "failed: db is not running as it should: non-zero exit (7)");
}

TEST(StartWatch, does_not_wait_for_a_container_that_nothing_restarts) {
  const json exited{{"State", {{"Status", "exited"}, {"ExitCode", 7}}}};
  EXPECT_EQ(verdict_text(StartWatch().update({watched_container("db", exited)}, 0s, false)),
            "failed: db is not running as it should: non-zero exit (7)");
}

TEST(StartWatch, only_warns_of_a_health_check_without_a_result) {
  StartWatch watch;
  const WatchedContainer db{"db", Watched::starting, "1"};
  watch.update({db}, 0s, false);
  EXPECT_EQ(verdict_text(watch.update({db}, 44s, false)), "waits");
  EXPECT_EQ(verdict_text(watch.update({db}, 45s, true)), "done: db runs, but is not ready yet");
}

TEST(WatchedContainers, have_the_state_that_docker_reports) {
  const auto state_of = [](const char* status, int code, const char* health = "") {
    const json state{{"Status", status}, {"ExitCode", code}, {"Health", {{"Status", health}}}};
    return watched_container("db", {{"State", state}}).state;
  };
  EXPECT_EQ(state_of("created", 0), Watched::idle);
  EXPECT_EQ(state_of("exited", 0), Watched::idle);
  EXPECT_EQ(state_of("restarting", 0), Watched::down);
  EXPECT_EQ(state_of("running", 0), Watched::running);
  EXPECT_EQ(state_of("running", 0, "starting"), Watched::starting);
  EXPECT_EQ(state_of("running", 0, "unhealthy"), Watched::down);
}

TEST(WatchedTasks, are_the_newest_of_each_replica) {
  const json tasks{task_in_slot(1, "2", "running", {{"State", "running"}}),
                   task_in_slot(1, "1", "shutdown", {{"State", "failed"}, {"Err", "old"}}),
                   task_in_slot(2, "1", "shutdown", {{"State", "shutdown"}})};
  const auto watched = watched_tasks("db", tasks, true);
  ASSERT_EQ(watched.size(), 1u);
  EXPECT_EQ(watched[0].name, "db.1");
  EXPECT_EQ(watched[0].state, Watched::running);
  EXPECT_EQ(watched_tasks("db", tasks, false).at(0).state, Watched::down);
  EXPECT_EQ(watched_tasks("db", json::array(), true).at(0).state, Watched::down);
}

TEST(WatchedTasks, show_a_restart_within_one_task) {
  const auto run_after = [](int restarts) {
    const json task =
        task_in_slot(1, "1", "running", {{"State", "running"}, {"Restarts", restarts}});
    return watched_tasks("db", json::array({task}), true).at(0).run;
  };
  EXPECT_NE(run_after(1), run_after(2));
}

}  // namespace
}  // namespace dockherd::cli
