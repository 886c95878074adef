#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/jobs/job_fields.hpp"
#include "agent/controllers/jobs/queue.hpp"
#include "agent/controllers/jobs/task_container.hpp"
#include "agent/controllers/jobs/task_log.hpp"
#include "agent/controllers/workloads/shared_time.hpp"
#include "agent/store/record.hpp"
#include "placement/schedule.hpp"

namespace dockherd::agent {

namespace {

TEST(TaskSet, joins_ranges_and_refuses_what_is_none) {
  EXPECT_EQ(TaskSet::of("7, 1-3,2-5,6,10-20:5")->text(), "1-7,10,15,20");
  EXPECT_EQ(TaskSet::of("7, 1-3,2-5,6,10-20:5")->size(), 10);
  for (const char* wrong : {"5-1", "1-", "-1", "1..9", "1-9:0", "0-100000", "10000000"})
    EXPECT_FALSE(TaskSet::of(wrong)) << wrong;
}

TEST(Schedule, finds_the_next_time_as_cron_does) {
  constexpr std::int64_t day = 86'400;  // The first was a Thursday.
  const std::pair<const char*, std::int64_t> cases[] = {{"* * * * *", 60},
                                                        {"5/20 3 * * *", 11'100},
                                                        {"@daily", day},
                                                        {"0 0 * * sat-sun", 2 * day},
                                                        {"0 0 * * 7", 3 * day},
                                                        {"0 0 13 * MON", 4 * day},
                                                        {"0 0 29 feb *", 789 * day}};
  for (const auto& [text, next] : cases)
    EXPECT_EQ(placement::Schedule::of(text).value().next_after(0), next) << text;
  for (const char* wrong : {"* * * *", "60 * * * *", "*/0 * * * *", "0 0 30 2 *", "@reboot"})
    EXPECT_FALSE(placement::Schedule::of(wrong)) << wrong;
}

QueuedJob queued(const std::string& owner, const json& action) {
  Fields fields(action);
  Job job = read_job(fields, fields.container({{"Image", "i"}}));
  EXPECT_TRUE(fields.verdict());
  job.owner = owner;
  return {std::make_shared<Job>(job), job.progress};
}

TEST(HostReport, has_the_names_of_release_0_2_between_agents) {
  const json amounts{{"slots", 1}, {"nano_cpus", 2}, {"memory", 3}, {"gpus", 4}, {"containers", 5}};
  const json sent{{"room", amounts},
                  {"taken", {{"ann", amounts}}},
                  {"refusals", {{"job", "why"}}},
                  {"outcomes", json::object()}};
  const auto report = sent.get<HostReport>();
  EXPECT_EQ(
      report.room,
      (Resources{.memory_bytes = 3, .nano_cpus = 2, .containers = 5, .gpus = 4, .task_slots = 1}));
  EXPECT_EQ(json(report), sent);
}

void hand_out_on_four_cpus(std::vector<QueuedJob>& jobs, std::int64_t now) {
  const HostReport host{
      {no_limit, 4 * task_slot, no_limit, 0, 0, 4 * task_slot}, {}, {{"", ""}}, {}};
  for (QueuedJob& each : jobs) each.progress.why.clear();
  hand_out(jobs, {{"h", &host}}, {}, now);
}

TEST(JobQueue, shares_by_user_whatever_their_priorities_and_sizes) {
  std::vector jobs{queued("ann", {{"array", "1-99"}}),
                   queued("ann", {{"array", "1-99"}, {"priority", 9}}),
                   queued("bob", {{"array", "1-99"}, {"cpus", 0.5}})};
  hand_out_on_four_cpus(jobs, 1);
  EXPECT_EQ(jobs[0].progress.running.size(), 0u);
  EXPECT_EQ(jobs[1].progress.running.size(), 2u);
  EXPECT_EQ(jobs[2].progress.running.size(), 4u);
}

TEST(JobQueue, lets_small_tasks_pass_a_large_one_only_for_a_while) {
  std::vector jobs{queued("ann", {{"array", "1-99"}, {"cpus", 1}})};
  hand_out_on_four_cpus(jobs, 1);
  jobs.push_back(queued("bob", {{"cpus", 3}}));
  const auto running_after_one_ends = [&jobs](std::int64_t now) {
    jobs[0].progress.running.pop_back();
    hand_out_on_four_cpus(jobs, now);
    return jobs[0].progress.running.size();
  };
  EXPECT_EQ(running_after_one_ends(2), 4u);
  for (const std::size_t left : {3u, 2u, 1u})
    EXPECT_EQ(running_after_one_ends(reserves_after), left);
  EXPECT_EQ(jobs[1].progress.running.size(), 1u);
}

TEST(TaskExit, tells_a_programs_failure_from_its_hosts) {
  const auto end = [](std::int64_t code, bool seen, bool signalled = false, bool memory = false) {
    return outcome_of({code, seen, signalled, memory, false, false, ""}, Job()).end;
  };
  EXPECT_EQ(end(0, false), TaskEnd::done);
  EXPECT_EQ(end(0, true, true), TaskEnd::lost);
  EXPECT_EQ(end(255, true), TaskEnd::failed);
  EXPECT_EQ(end(255, false), TaskEnd::lost);
  EXPECT_EQ(end(137, false, false, true), TaskEnd::failed);
  EXPECT_EQ(end(127, true), TaskEnd::hopeless);
}

TEST(TaskBody, has_its_number_only_in_arrays_and_leaves_the_shells_variable) {
  const json command = json::array({"{n}{n} ${n}"});
  const Attempt seventh{7, 1, "h"};
  EXPECT_EQ(task_body(*queued("", {{"cmd", command}, {"array", "7"}}).job, seventh)["Cmd"][0],
            "77 ${n}");
  EXPECT_EQ(task_body(*queued("", {{"cmd", command}}).job, seventh)["Cmd"], command);
}

TEST(TaskLog, may_be_cut_when_it_has_filled_a_file_of_the_daemon) {
  Job job;
  // Short lines take much more room there than their text.
  std::string lines;
  for (int line = 0; line < 60'000; ++line) lines += "1\n";
  EXPECT_TRUE(may_be_cut(job, size_at_daemon(lines)));
  EXPECT_FALSE(may_be_cut(job, size_at_daemon(std::string(lines.size(), '1'))));
  job.container["Labels"][log_size_label] = "all";
  EXPECT_FALSE(may_be_cut(job, size_at_daemon(lines)));
}

TEST(SharedTime, one_clock_that_is_ahead_does_not_count) {
  constexpr std::int64_t now = 1'000'000, tomorrow = now + 86'400;
  EXPECT_EQ(shared_time_of(tomorrow, {now, now}).earliest, now);
  EXPECT_EQ(shared_time_of(tomorrow, {now}).earliest, now);
  EXPECT_EQ(shared_time_of(now, {tomorrow, tomorrow}).earliest, now);
  EXPECT_EQ(shared_time_of(0, {now, now}).latest, now);
}

}  // namespace

}  // namespace dockherd::agent
