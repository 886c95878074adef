#include "agent/problems/service_problems.hpp"

#include <gmock/gmock.h>

#include "agent/problems/host_problems.hpp"
#include "agent/problems/route_problems.hpp"
#include "tests/unit/agent/controllers/services/planned_service.hpp"
#include "tests/unit/agent/problems/found_problems.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::IsEmpty;
using testing::StartsWith;

class ServiceProblems : public testing::Test {
 protected:
  ServiceProblems() { planned.settle(); }

  std::vector<std::string> lines() {
    Survey survey;
    check_hosts({}, absent, survey);
    observed.services = {&planned.service};
    observed.hosts = planned.hosts;
    observed.seen = [this](const ServiceTask& task) {
      return absent.contains(task.host) ? SeenTask()
                                        : SeenTask{&planned.reports[task.id], planned.age};
    };
    observed.is_protected = [this](const std::string&) { return is_protected; };
    check_services(observed, survey);
    undecided = survey.undecided;
    return lines_of(survey);
  }

  std::set<std::string> undecided;
  PlannedService planned{R"({"Labels": {"com.docker.stack.namespace": "shop"}})"};
  ObservedHerdServices observed;
  AbsentHosts absent;
  bool is_protected = false;
};

TEST_F(ServiceProblems, a_task_that_runs_after_crashes_neither_starts_nor_resolves_a_problem) {
  EXPECT_THAT(lines(), IsEmpty());
  planned.report_newest("failed").is_unstable = true;
  EXPECT_THAT(
      lines(),
      ElementsAre(
          "error service-down shop/web: shop/web runs 2 of 3 tasks: it keeps crashing (failed)"));
  planned.report_newest("running").error.clear();
  EXPECT_THAT(lines(), IsEmpty());
  EXPECT_THAT(undecided, ElementsAre("service-down shop/web"));
  planned.age = std::chrono::seconds(1);
  EXPECT_THAT(lines(), ElementsAre(StartsWith("error service-down shop/web")));
}

TEST_F(ServiceProblems, a_task_that_crashes_every_few_minutes_is_a_problem_while_it_runs) {
  TaskReport& report = planned.report_newest("running");
  report.slow_crashes = 2;
  EXPECT_THAT(lines(), IsEmpty());
  report.slow_crashes = 3;
  EXPECT_THAT(lines(), ElementsAre(EndsWith("a task has crashed 3 times in a row")));
  planned.age = slow_crash_within;
  EXPECT_THAT(lines(), IsEmpty());
}

TEST_F(ServiceProblems, a_task_that_stays_unhealthy_after_its_restart_is_no_slow_start) {
  TaskReport& report = planned.report_newest("starting");
  report.is_slow = true;
  report.failures = 1;
  EXPECT_THAT(lines(), ElementsAre(testing::HasSubstr("has failed and was restarted")));
}

TEST_F(ServiceProblems, a_server_that_has_lost_its_address_is_a_problem) {
  TaskReport& report = planned.report_newest("running");
  report.is_listening = true;
  report.addresses = {{"shop", "10.0.0.2/24"}};
  EXPECT_THAT(lines(), IsEmpty());
  report.addresses.clear();
  EXPECT_THAT(lines(), ElementsAre(EndsWith("was disconnected from its networks")));
}

TEST_F(ServiceProblems, a_paused_task_is_a_problem) {
  planned.report_newest("running").is_paused = true;
  EXPECT_THAT(lines(), ElementsAre(EndsWith(" is paused")));
}

TEST_F(ServiceProblems, a_task_that_keeps_exiting_with_0_is_a_problem_unless_it_has_a_long_delay) {
  TaskReport& report = planned.report_newest("complete");
  report.error.clear();
  report.is_final = false;
  report.brief_exits = 3;
  EXPECT_THAT(lines(), ElementsAre(EndsWith("it keeps exiting with 0 right after its start")));
  planned.service.spec.settings.restart.delay = std::chrono::hours(1);
  EXPECT_THAT(lines(), IsEmpty());
}

TEST_F(ServiceProblems, a_start_may_take_minutes) {
  planned.report_newest("starting").is_slow = true;
  EXPECT_THAT(lines(), IsEmpty());
  planned.report_newest("preparing").error.clear();
  EXPECT_THAT(lines(), IsEmpty());
  planned.age = std::chrono::minutes(11);
  EXPECT_THAT(lines(), ElementsAre(testing::HasSubstr("a task is still preparing")));
}

TEST_F(ServiceProblems, a_host_that_is_down_is_the_cause_unless_another_task_fails_too) {
  absent["a"] = {AbsentHost::Reason::stopped, ""};
  EXPECT_THAT(lines().back(),
              EndsWith("runs 2 of 3 tasks: its host a does not answer <- host-missing a"));
  planned.report_newest("rejected");
  EXPECT_THAT(lines().back(), EndsWith("runs 1 of 3 tasks: rejected"));
}

TEST_F(ServiceProblems, a_release_answers_for_its_tasks_and_a_rollback_is_listed_for_a_day) {
  planned.report_newest("failed");
  ProjectOutcome& project = observed.projects["shop"];
  project.is_deploying = true;
  EXPECT_THAT(lines(), ElementsAre(EndsWith("<- deploy")));
  planned.report_newest("running");
  project.last.emplace().state = model::ReleaseState::rolled_back;
  EXPECT_THAT(lines(), ElementsAre(StartsWith("warning release-failed shop")));
  observed.now_ms = std::int64_t{25} * 3'600'000;
  EXPECT_THAT(lines(), IsEmpty());
  project.last.emplace().state = model::ReleaseState::failed;
  EXPECT_THAT(lines(), ElementsAre(StartsWith("error release-failed shop")));
}

TEST_F(ServiceProblems, unprotected_data_is_a_hint_and_a_server_that_has_exited_a_warning) {
  planned.change(
      R"({"Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": {"RestartPolicy": {"Condition": "on-failure"},
                     "ContainerSpec": {"Mounts": [{"Type": "volume", "Source": "rows", "Target": "/db"}]}}})");
  planned.settle();
  EXPECT_THAT(lines(), ElementsAre(StartsWith("hint volume-unprotected rows")));
  is_protected = true;
  EXPECT_THAT(lines(), IsEmpty());
  planned.service.tasks.back().outcome = "complete";
  EXPECT_THAT(lines(), ElementsAre(StartsWith("hint service-exited shop/web")));
  planned.service.has_listened = true;
  EXPECT_THAT(lines(), ElementsAre(StartsWith("warning service-exited shop/web")));
}

std::string verdict_on_route(std::int64_t now, const char* certificate,
                             const char* container = "ready") {
  json routes =
      json::parse(R"({"acme": true, "routes": [{"route": "a.org", "containers": [{"id": "1"}],
      "certificate": {"name": "a.org", "state": "valid", "issued": 0, "expires": 900}}]})");
  routes["routes"][0]["certificate"].update(json::parse(certificate));
  routes["routes"][0]["containers"][0]["state"] = container;
  Survey survey;
  check_http_routes(route_rows_in(routes, {}), now, survey);
  const std::vector<std::string> lines = lines_of(survey);
  return lines.empty() ? "none" : lines.front().substr(0, lines.front().find(" a.org"));
}

TEST(RouteProblems, get_more_urgent_towards_a_certificate_s_end) {
  EXPECT_EQ(verdict_on_route(700, "{}"), "none");
  EXPECT_EQ(verdict_on_route(700, "{}", "not ready"), "warning route-down");
  EXPECT_EQ(verdict_on_route(700, R"({"error": "refused"})"), "warning certificate");
  EXPECT_EQ(verdict_on_route(800, R"({"error": "refused"})"), "error certificate");
  EXPECT_EQ(verdict_on_route(800, R"({"source": "file"})"), "warning certificate");
  EXPECT_EQ(verdict_on_route(901, R"({"state": "expired"})"), "error certificate");
  EXPECT_EQ(verdict_on_route(0, R"({"state": "none", "expires": 0})"), "hint certificate");
  EXPECT_EQ(verdict_on_route(0, R"({"state": "pending"})"), "hint certificate");
  EXPECT_EQ(verdict_on_route(0, R"({"state": "pending", "reason": "hosts are lost"})"),
            "error certificate");
}

}  // namespace
}  // namespace dockherd::agent
