#include "agent/controllers/traffic/availability_rule.hpp"

#include <gmock/gmock.h>

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;

TEST(AvailabilityRule, a_host_boots_until_it_is_set_up_and_has_met_the_others) {
  AvailabilityRule rule;
  EXPECT_EQ(rule.next({.uptime = 1s, .is_set_up = true}), Availability::undecided);
  EXPECT_EQ(rule.next({.uptime = 5s, .is_set_up = true, .is_outnumbered = true}),
            Availability::undecided);
  EXPECT_EQ(rule.next({.uptime = 20s}), Availability::unavailable);
  EXPECT_EQ(rule.next({.uptime = 21s, .is_set_up = true}), Availability::available);
}

TEST(AvailabilityRule, a_drain_counts_at_once_and_a_cut_after_a_moment) {
  AvailabilityRule rule;
  EXPECT_EQ(rule.next({.uptime = 5s, .is_set_up = true, .is_leaving = true}),
            Availability::unavailable);
  EXPECT_EQ(rule.next({.uptime = 6s, .is_outnumbered = true}), Availability::available);
  EXPECT_EQ(rule.next({.uptime = 8s, .is_outnumbered = true}), Availability::unavailable);
  EXPECT_EQ(rule.next({.uptime = 9s}), Availability::available);
}

TEST(AvailabilityRule, a_proxy_may_restart_but_not_stay_down) {
  AvailabilityRule rule;
  EXPECT_EQ(rule.next({.uptime = 5s, .is_set_up = true}), Availability::available);
  EXPECT_EQ(rule.next({.uptime = 6s, .refuses_visitors = true}), Availability::available);
  EXPECT_EQ(rule.next({.uptime = 8s, .refuses_visitors = true}), Availability::unavailable);
}

}  // namespace
}  // namespace dockherd::agent
