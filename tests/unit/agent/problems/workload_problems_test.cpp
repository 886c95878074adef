#include <gmock/gmock.h>

#include "agent/problems/crash_counter.hpp"
#include "agent/problems/job_problems.hpp"
#include "agent/problems/volume_problems.hpp"
#include "tests/unit/agent/problems/found_problems.hpp"

namespace dockherd::agent {
namespace {

class CrashLoops : public testing::Test {
 protected:
  /// Returns whether the container is in a loop afterwards.
  bool after(int seconds, const char* action, const char* code = "3") {
    now += std::chrono::seconds(seconds);
    counter.note({"container", action, "abc", "web", {{"exitCode", code}}}, now);
    return !counter.loops(now).empty();
  }

  CrashCounter counter;
  TimePoint now;
};

TEST_F(CrashLoops, a_few_quick_crashes_at_the_start_are_none) {
  for (int crash = 0; crash < 6; ++crash) EXPECT_FALSE(after(2, "die"));
  EXPECT_TRUE(after(15, "die"));
  EXPECT_TRUE(after(590, "start"));
  EXPECT_FALSE(after(20, "exec_start"));
}

TEST_F(CrashLoops, one_that_docker_has_given_up_on_lasts) {
  for (int crash = 0; crash < 4; ++crash) EXPECT_FALSE(after(1, "die"));
  EXPECT_EQ(counter.loops(now + std::chrono::hours(5)).size(), 1u);
}

TEST_F(CrashLoops, one_from_before_the_agents_start_ends_like_any_other) {
  counter.resume({"abc", "", ""}, false, now);
  EXPECT_EQ(counter.loops(now + std::chrono::hours(5)).size(), 1u);
  counter.resume({"abc", "", ""}, true, now);
  EXPECT_TRUE(after(590, "exec_start"));
  EXPECT_FALSE(after(20, "exec_start"));
}

TEST_F(CrashLoops, kills_and_good_exits_end_the_series) {
  for (int round = 0; round < 4; ++round) {
    after(60, "kill");
    EXPECT_FALSE(after(0, "die", "137"));
  }
  after(60, "die");
  EXPECT_TRUE(after(60, "die"));
  EXPECT_FALSE(after(60, "die", "0"));
}

TEST(JobProblems, a_failed_run_counts_until_a_later_one_has_succeeded) {
  Job schedule, failed, next;
  schedule.id = failed.part_of = next.part_of = "a1";
  schedule.name = "report";
  schedule.schedule = "@daily";
  failed.fired = failed.progress.ended = 100;
  failed.progress.failed = failed.all_tasks();
  failed.progress.failures.push_back({TaskEnd::failed, "exit code 3"});
  next.fired = 200;
  const auto lines = [](const std::vector<const Job*>& jobs) {
    Survey survey;
    check_scheduled_jobs(jobs, survey);
    return lines_of(survey);
  };
  EXPECT_THAT(
      lines({&schedule, &next, &failed}),
      testing::ElementsAre(
          "warning job-failed report: the last run of the job report has failed: exit code 3"));
  EXPECT_THAT(lines({&failed}), testing::IsEmpty());
  next.progress.ended = 210;
  EXPECT_THAT(lines({&schedule, &next, &failed}), testing::IsEmpty());
}

TEST(VolumeProblems, a_broken_link_to_the_observer_is_no_reason_for_a_failover) {
  Survey survey;
  survey.observer = "h1";
  survey.add(make_problem(problem_kinds::link_broken, "h1 and h2", Severity::error, "", ""));
  check_volumes({{"rows", "h2", "", "", {"rows"}, {"its host h2 does not answer"}, {"h3"}}},
                survey);
  EXPECT_EQ(survey.find(problem_kinds::volume_at_risk, "rows"), "");
}

TEST(VolumeProblems, a_copy_that_does_not_exist_yet_is_not_up_to_date) {
  const auto passed_with = [](const char* members) {
    json row{{"name", "rows"}, {"group", {"rows"}}};
    row.update(json::parse(members));
    Survey survey;
    check_volumes(volume_rows_in(json::array({row})), survey);
    return survey.list().passed.at(0).text;
  };
  EXPECT_EQ(passed_with(R"({"standbys": [{"state": "current"}],
                            "backup": {"state": "running", "last": 1}})"),
            "all standbys and backups are up to date");
  for (const char* members :
       {R"({"standbys": [{"state": "copying"}]})", R"({"labels": {"dockherd.standby": "1"}})",
        R"({"backup": {"state": "pending", "last": 0}})"})
    EXPECT_THAT(passed_with(members), testing::EndsWith("is still pending for rows"));
}

TEST(VolumeProblems, a_lost_standby_host_explains_a_late_copy_but_not_a_failed_backup) {
  VolumeRow rows{"rows", "h1", "", "", {"rows", "wal"}, {"it is behind"}, {"h2"}}, wal = rows;
  wal.name = "wal";
  const auto last_line = [&] {
    Survey survey;
    survey.add(make_problem(problem_kinds::host_lost, "h2", Severity::error, "", ""));
    check_volumes({rows, wal}, survey);
    return lines_of(survey).back();
  };
  EXPECT_EQ(last_line(), "error volume-at-risk rows: rows: it is behind <- host-lost h2");
  rows.has_failing_backup = true;
  EXPECT_EQ(last_line(), "error volume-at-risk rows: rows: it is behind");
}

}  // namespace
}  // namespace dockherd::agent
