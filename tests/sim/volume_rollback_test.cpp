// The primary's disk is rolled back under the running agent, at each step of a round in turn.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sim/standby_simulation.hpp"

namespace dockherd::sim {

namespace {

/// After a commit, the helpers carry out `orders` more orders before the rollback.
class RollbackInARound : public StandbySimulation {
 public:
  explicit RollbackInARound(int orders) : StandbySimulation(1, true, 1, 2) {
    const SimDisk snapshot = disks.of[primary];
    run_for(12s);
    std::optional<int> left;
    disks.before_order = [&](const std::string& order) {
      if (left && (*left)-- == 0) {
        disks.of[primary] = snapshot;
        next_order = order;
        copied_before = copied();
      }
      if (!left && order.starts_with("copy-commit")) left = orders;
    };
    run_for(40s);
    disks.before_order = nullptr;
  }

  Writes copied() {
    Writes found;
    for (const auto& [path, files] : disks.of[record.standbys.at(0).host].folders)
      found.insert(files.begin(), files.end());
    return found;
  }

  std::string next_order;  ///< The one that came right after the rollback.
  Writes copied_before;
};

TEST(VolumeRollback, is_noticed_at_any_step_of_a_round) {
  std::string order;
  for (int orders = 0; !order.starts_with("copy-commit"); ++orders) {
    RollbackInARound simulation(orders);
    order = simulation.next_order;
    ASSERT_NE(order, "");
    SCOPED_TRACE("before " + order);
    EXPECT_THAT(simulation.row()["problems"].dump(),
                testing::HasSubstr("is older than its standby"));
    EXPECT_TRUE(std::ranges::includes(simulation.copied(), simulation.copied_before));
  }
}

}  // namespace

}  // namespace dockherd::sim
