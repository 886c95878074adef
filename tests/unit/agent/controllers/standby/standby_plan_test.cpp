#include "agent/controllers/standby/standby_plan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/standby/lease.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

TEST(StandbyPlan, a_lost_standby_keeps_its_copy_until_another_is_whole) {
  const StandbySight lost{{"a", true, true}, true};
  EXPECT_EQ(plan_standbys({lost}, 1).missing, 1u);
  const StandbyPlan copying = plan_standbys({lost, {{"b"}}}, 1);
  EXPECT_EQ(copying.missing, 0u);
  EXPECT_THAT(copying.dropped, IsEmpty());
  EXPECT_THAT(plan_standbys({lost, {.standby = {"b", true}, .lacks_images = true}}, 1).dropped,
              IsEmpty());
  EXPECT_THAT(plan_standbys({lost, {{"b", true}}}, 1).dropped, ElementsAre("a"));
}

TEST(StandbyPlan, one_that_returns_in_time_stays) {
  EXPECT_THAT(plan_standbys({{{"a", true}}, {{"b"}}}, 1).dropped, ElementsAre("b"));
  EXPECT_THAT(plan_standbys({{{"a", true}}, {{"b"}, false, false, true}}, 1).dropped, IsEmpty());
}

TEST(StandbyPlan, one_without_a_copy_is_replaced_and_none_is_left_when_none_is_wanted) {
  const StandbyPlan plan = plan_standbys({{{"a"}, true}}, 1);
  EXPECT_EQ(plan.missing, 1u);
  EXPECT_THAT(plan.replaceable, ElementsAre("a"));
  EXPECT_THAT(plan_standbys({{{"a", true}}, {{"b"}}}, 0).dropped, ElementsAre("a", "b"));
}

TEST(Lease, ends_with_the_containers_stopped_before_others_fail_over) {
  const TimePoint start;
  Lease lease;
  EXPECT_FALSE(lease.has_ended(start + 24h));
  lease.renewed(start, 300s);
  lease.attempt(start + 140s, 300s);
  EXPECT_EQ(lease.end(), start + 150s);
  // An agent that restarts at the last moment adds its own wait.
  Lease next;
  next.inherit(*lease.end(), 300s);
  EXPECT_LT(*next.end() + next.grace(), start + 300s);
}

TEST(Lease, a_renewal_that_has_failed_may_have_shortened_it_but_not_given_it_up) {
  const TimePoint start;
  Lease lease;
  lease.renewed(start, 300s);
  lease.attempt(start + 1s, 0s);
  EXPECT_EQ(lease.end(), start + 150s);
  lease.attempt(start + 2s, 20s);
  EXPECT_EQ(lease.end(), start + 12s);
  lease.renewed(start + 3s, 0s);
  EXPECT_EQ(lease.end(), std::nullopt);
}

}  // namespace
}  // namespace dockherd::agent
