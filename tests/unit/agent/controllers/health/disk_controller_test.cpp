#include "agent/controllers/health/disk_controller.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {

TEST(DiskPlan, warns_before_the_limit_and_stops_at_the_second_check_over_it) {
  placement::LimitLabels policy;
  policy.disk_bytes = 1'000;
  EXPECT_EQ(plan_disk_step(policy, 900, true), DiskStep::none);
  EXPECT_EQ(plan_disk_step(policy, 901, false), DiskStep::warn);
  EXPECT_EQ(plan_disk_step(policy, 1'000, true), DiskStep::warn);
  EXPECT_EQ(plan_disk_step(policy, 1'001, false), DiskStep::last_warning);
  EXPECT_EQ(plan_disk_step(policy, 1'001, true), DiskStep::stop);
  policy.only_warns = true;
  EXPECT_EQ(plan_disk_step(policy, 1'001, true), DiskStep::warn);
}

}  // namespace dockherd::agent
