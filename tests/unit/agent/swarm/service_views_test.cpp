#include "agent/swarm/service_views.hpp"

#include <gtest/gtest.h>

#include "tests/unit/agent/controllers/services/planned_service.hpp"

namespace dockherd::agent {
namespace {

TEST(ServiceViews, count_a_task_as_completed_as_soon_as_its_own_view_does) {
  PlannedService planned(R"({"Mode": {"Replicated": null, "GlobalJob": {}}})");
  planned.settle();
  TaskReport& report = planned.report_newest("complete");
  const std::vector<ShownTask> tasks{{planned.service, planned.newest(), &report, planned.hosts}};
  EXPECT_EQ(service_status(planned.service.spec.settings, tasks)["CompletedTasks"], 0);
  report.is_final = true;
  const json status = service_status(planned.service.spec.settings, tasks);
  EXPECT_EQ(status["CompletedTasks"], 1);
  EXPECT_EQ(status["DesiredTasks"], 0);
}

}  // namespace
}  // namespace dockherd::agent
