#include "agent/controllers/projects/service_status.hpp"

#include <gtest/gtest.h>

#include "tests/unit/agent/controllers/services/planned_service.hpp"

namespace dockherd::agent {
namespace {

model::ServiceState state_after_exit_with_0(const char* patch) {
  PlannedService planned(patch);
  planned.settle();
  for (ServiceTask& task : planned.service.tasks) task.outcome = "complete";
  const SeeTask unseen = [](const ServiceTask&) { return SeenTask(); };
  return status_of_service(planned.service, planned.hosts, unseen, false).state;
}

TEST(ServiceStatus, a_service_with_clients_has_failed_when_it_exits_with_0) {
  using enum model::ServiceState;
  EXPECT_EQ(state_after_exit_with_0("{}"), ready);
  EXPECT_EQ(state_after_exit_with_0(R"({"Labels": {"dockherd.http": "a.org"}})"), failed);
  EXPECT_EQ(state_after_exit_with_0(
                R"({"EndpointSpec": {"Ports": [{"TargetPort": 80, "PublishedPort": 81}]}})"),
            failed);
}

}  // namespace
}  // namespace dockherd::agent
