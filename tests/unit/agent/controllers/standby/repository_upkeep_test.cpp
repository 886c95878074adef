#include "agent/controllers/standby/repository_upkeep.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

TEST(RepositoryStatus, is_due_daily_sooner_after_a_failure_and_also_if_a_clock_was_ahead) {
  constexpr std::int64_t hour = 3'600, then = 1'000 * hour;
  RepositoryStatus status{then, "", ""};
  EXPECT_FALSE(status.is_due(then + 12 * hour));
  EXPECT_TRUE(status.is_due(then + 23 * hour));
  EXPECT_TRUE(status.is_due(then - 500 * hour));
  status.error = "a pack is damaged";
  EXPECT_FALSE(status.is_due(then + 1));
  EXPECT_TRUE(status.is_due(then + 12 * hour));
}

TEST(RepositoryStatus, an_interrupted_check_does_not_count_for_the_day) {
  constexpr std::int64_t minute = 60, then = 60'000 * minute;
  const RepositoryStatus status{then, "a claim", ""};
  EXPECT_FALSE(status.is_due(then + 40 * minute)) << "it may still wait for restic's lock";
  EXPECT_TRUE(status.is_due(then + 90 * minute));
}

TEST(RepositoryStatus, a_check_that_has_passed_counts_for_the_day_from_its_end) {
  constexpr std::int64_t hour = 3'600, then = 1'000 * hour;
  RepositoryStatus status{then, "mine", "a pack is damaged"};
  EXPECT_TRUE(status.allows_removal("mine"));
  EXPECT_FALSE(status.allows_removal("another"));
  status.end_attempt("mine", then + 5 * hour, "");
  EXPECT_TRUE(status.allows_removal("another"));
  EXPECT_FALSE(status.is_due(then + 23 * hour));
}

TEST(RepositoryStatus, an_earlier_check_that_has_passed_does_not_erase_a_later_failure) {
  RepositoryStatus status{100, "earlier", ""};
  status.end_attempt("later", 200, "a pack is damaged");
  EXPECT_FALSE(status.allows_removal("earlier"));
  status.end_attempt("earlier", 300, "");
  EXPECT_EQ(status.error, "a pack is damaged");
}

}  // namespace
}  // namespace dockherd::agent
