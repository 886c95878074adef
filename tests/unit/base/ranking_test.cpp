#include "base/ranking.hpp"

#include <gmock/gmock.h>

#include <set>

namespace dockherd {
namespace {

const std::vector<std::string> five_hosts{"a", "b", "c", "d", "e"};

// The expected orders were computed apart from this code, by the formulas of the releases.
TEST(Ranking, each_kind_keeps_the_order_that_released_agents_compute) {
  EXPECT_THAT(rank_for(Ranking::agents, "job/sim", five_hosts),
              testing::ElementsAre("e", "d", "c", "b", "a"));
  EXPECT_THAT(rank_for(Ranking::replicas, "job/sim", five_hosts),
              testing::ElementsAre("c", "b", "d", "e", "a"));
}

TEST(Ranking, a_host_that_leaves_does_not_change_the_order_of_the_others) {
  for (const Ranking ranking : {Ranking::agents, Ranking::replicas, Ranking::homes}) {
    std::vector<std::string> order = rank_for(ranking, "key", five_hosts);
    std::erase(order, "c");
    const std::set<std::string> others{"a", "b", "d", "e"};
    EXPECT_EQ(rank_for(ranking, "key", others), order);
    EXPECT_EQ(rank_for(ranking, "key", others, 1), std::vector(1, order.front()));
  }
}

}  // namespace
}  // namespace dockherd
