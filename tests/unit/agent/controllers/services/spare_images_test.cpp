#include "agent/controllers/services/spare_images.hpp"

#include <gtest/gtest.h>

#include "tests/unit/agent/controllers/services/planned_service.hpp"

namespace dockherd::agent {
namespace {

TEST(SpareImages, go_to_a_host_that_could_run_a_service_of_one_host) {
  PlannedService planned;
  planned.hosts["b"].is_schedulable = planned.hosts["c"].is_schedulable = false;
  planned.settle();
  EXPECT_EQ(spare_host_for(planned.service, planned.hosts, "a"), "");
  planned.hosts["b"].is_schedulable = planned.hosts["c"].is_schedulable = true;
  planned.hosts["b"].architecture = "aarch64";
  EXPECT_EQ(spare_host_for(planned.service, planned.hosts, "a"), "c");
  EXPECT_EQ(spare_host_for(planned.service, planned.hosts, "c"), "");
}

TEST(SpareImages, are_not_needed_by_a_service_on_several_hosts) {
  PlannedService planned;
  planned.settle();
  EXPECT_EQ(spare_host_for(planned.service, planned.hosts, "a"), "");
}

}  // namespace
}  // namespace dockherd::agent
