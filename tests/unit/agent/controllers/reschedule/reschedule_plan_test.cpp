#include "agent/controllers/reschedule/reschedule_plan.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {

namespace {

TimePoint at_second(int second) {
  return TimePoint() + std::chrono::seconds(second);
}

}  // namespace

TEST(ReschedulePlan, each_holder_waits_for_those_before_it) {
  OrphanState orphan{.replace_at = at_second(2)};
  EXPECT_EQ(plan_reschedule(orphan, at_second(1)), RescheduleStep::wait);
  EXPECT_EQ(plan_reschedule(orphan, at_second(2)), RescheduleStep::replace);
  orphan.holders_before = 2;
  EXPECT_EQ(plan_reschedule(orphan, at_second(21)), RescheduleStep::wait);
  EXPECT_EQ(plan_reschedule(orphan, at_second(22)), RescheduleStep::replace);
  orphan.holders_before.reset();
  EXPECT_EQ(plan_reschedule(orphan, at_second(22)), RescheduleStep::forget);
}

TEST(ReschedulePlan, the_smaller_side_of_a_split_waits) {
  EXPECT_EQ(plan_reschedule({.side_acts_from = std::nullopt}, at_second(99)), RescheduleStep::wait);
  EXPECT_EQ(plan_reschedule({.side_acts_from = at_second(5)}, at_second(4)), RescheduleStep::wait);
  EXPECT_EQ(plan_reschedule({.side_acts_from = at_second(5)}, at_second(5)),
            RescheduleStep::replace);
}

TEST(ReschedulePlan, nothing_is_done_when_the_host_is_back_or_another_agent_has_acted) {
  EXPECT_EQ(plan_reschedule({.is_host_lost = false}, at_second(9)), RescheduleStep::forget);
  EXPECT_EQ(plan_reschedule({.is_name_taken = true}, at_second(9)), RescheduleStep::forget);
}

TEST(ReschedulePlan, a_create_without_an_answer_is_resumed_once_its_container_shows) {
  const OrphanState orphan{.is_name_taken = true, .in_doubt = true, .resume_at = at_second(5)};
  EXPECT_EQ(plan_reschedule(orphan, at_second(4)), RescheduleStep::wait);
  EXPECT_EQ(plan_reschedule(orphan, at_second(5)), RescheduleStep::resume);
}

}  // namespace dockherd::agent
