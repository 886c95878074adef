#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/drain/rebalance_plan.hpp"

namespace dockherd::agent {

namespace {

json could_move(const char* name, const char* from, std::vector<std::string> fits, int bytes = 0,
                const char* stops = "") {
  return {{"name", name},
          {"from", from},
          {"fits", fits},
          {"total_bytes", bytes},
          {"stops_because", stops}};
}

std::string rebalanced(const json& candidates, const config::Rebalancing& bounds) {
  std::string text;
  for (const json& move : plan_rebalance({{"a", 9}, {"b", 4}, {"c", 0}}, candidates, bounds, {}))
    text += find_text(move, "name") + ">" + find_text(move, "to") + " ";
  return text;
}

TEST(RebalancePlan, takes_the_cheapest_of_the_fullest_host_within_the_bounds) {
  const json candidates{could_move("db", "a", {"b", "c"}, 1, "volume"),
                        could_move("large", "a", {"b", "c"}, 900),
                        could_move("small", "a", {"b", "c"}, 5),
                        could_move("pinned", "a", {}),
                        could_move("picky", "a", {"gone"}),
                        could_move("other", "b", {"a", "c"})};
  EXPECT_EQ(rebalanced(candidates, {10, 1, false}), "small>c large>c other>c ");
  EXPECT_EQ(rebalanced(candidates, {10, 1, true}), "small>c large>c db>c ");
  EXPECT_EQ(rebalanced(candidates, {1, 1, true}), "small>c ");
  EXPECT_EQ(rebalanced(candidates, {10, 9, true}), "");
}

TEST(RebalancePlan, keeps_the_replicas_of_a_service_apart) {
  const json tasks{could_move("web.1.7610v097ph6psii2m1g5kt67p", "a", {"b", "c"}),
                   could_move("web.2.icty96jxfl55n9ng4dss70ur3", "b", {"a", "c"})};
  const auto moves_with = [&tasks](std::int64_t on_a, std::int64_t on_b, std::int64_t on_c) {
    const ReplicaCounts replicas{{"web", {{"a", on_a}, {"b", on_b}, {"c", on_c}}}};
    return plan_rebalance({{"a", 9}, {"b", 9}, {"c", 1}}, tasks, {10, 1, false}, replicas).size();
  };
  EXPECT_EQ(moves_with(1, 1, 0), 1u);
  EXPECT_EQ(moves_with(1, 1, 1), 0u);
  EXPECT_EQ(moves_with(3, 3, 0), 2u);
}

}  // namespace

}  // namespace dockherd::agent
