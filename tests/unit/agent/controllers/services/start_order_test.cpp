#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/services/start_order.hpp"
#include "tests/unit/agent/controllers/services/planned_service.hpp"

namespace dockherd::agent {
namespace {

TEST(StartOrder, a_service_waits_until_all_tasks_of_the_other_meet_the_condition) {
  PlannedService db;
  const auto waiting_for = [&db](const std::string& need) {
    const PlannedService web(
        (R"({"Labels": {"dockherd.service.depends-on": ")" + need + "\"}}").c_str());
    return unmet_dependency(
        web.service,
        [&db](const std::string& name) { return name == "db" ? &db.service : nullptr; },
        [&db](const ServiceTask& task) { return SeenTask{&db.reports[task.id], db.age}; });
  };
  EXPECT_EQ(waiting_for("db"), "it waits for db to start");
  db.settle();
  EXPECT_EQ(waiting_for("db:service_healthy"), "");
  EXPECT_EQ(waiting_for("db,cache"), "it waits for cache, which does not exist");
  EXPECT_EQ(waiting_for("db:service_completed_successfully"), "it waits for db to complete");
  db.report_newest("starting");
  EXPECT_EQ(waiting_for("db"), "");
  EXPECT_EQ(waiting_for("db:service_healthy"), "it waits for db to be healthy");
  db.change(R"({"TaskTemplate": {"ContainerSpec": {"Image": "shop:2"}}})");
  EXPECT_EQ(waiting_for("db"), "it waits for db to start") << "its tasks are outdated";
}

TEST(StartOrder, a_task_that_has_completed_is_not_repeated_when_its_host_is_forgotten) {
  PlannedService job(R"({"Mode": {"Replicated": null, "ReplicatedJob": {}}})");
  job.settle();
  job.report_newest("complete").is_final = true;
  job.plan();
  ASSERT_EQ(job.newest().outcome, "complete");
  job.hosts[job.newest().host].presence = Presence::forgotten;
  job.plan();
  EXPECT_EQ(job.service.tasks.size(), 1u);
  EXPECT_EQ(job.newest().outcome, "complete");
}

TEST(StartOrder, a_lost_task_is_replaced_at_once_while_an_update_waits_for_another_service) {
  PlannedService web;
  web.settle();
  web.change(
      R"({"Labels": {"dockherd.service.depends-on": "db"}, "TaskTemplate": {"ContainerSpec": {"Image": "shop:2"}}})");
  web.settle();
  web.hosts["c"].presence = Presence::lost;
  web.settle();
  EXPECT_EQ(std::ranges::count_if(web.tasks(),
                                  [](const std::string& task) { return task.ends_with("shop:1"); }),
            3);
}

}  // namespace
}  // namespace dockherd::agent
