#include "placement/scheduler.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace dockherd::placement {

namespace {

std::ptrdiff_t index_of_best(const std::vector<std::optional<HostRank>>& hosts) {
  return best_host(hosts, [](const auto& rank) { return rank; }) - hosts.begin();
}

TEST(Scheduler, preferences_count_before_replicas_and_replicas_before_load) {
  EXPECT_EQ(index_of_best({HostRank{true, 0, 0}, HostRank{false, 9, 9}}), 1);
  EXPECT_EQ(index_of_best({HostRank{false, 1, 0}, HostRank{false, 0, 9}}), 1);
  EXPECT_EQ(index_of_best({HostRank{false, 0, 2, 0}, HostRank{false, 0, 1, 9}}), 1);
}

TEST(Scheduler, takes_the_first_of_equal_hosts_and_none_that_does_not_fit) {
  EXPECT_EQ(index_of_best({std::nullopt, HostRank{true, 5, 5}, HostRank{true, 5, 5}}), 1);
  EXPECT_EQ(index_of_best({std::nullopt, std::nullopt}), 2);
}

}  // namespace

}  // namespace dockherd::placement
