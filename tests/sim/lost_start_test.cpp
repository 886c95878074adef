// A container that an agent has stopped runs again, even if the daemon does not answer the first
// start.
#include <gtest/gtest.h>

#include "tests/sim/standby_simulation.hpp"

namespace dockherd::sim {

namespace {

class LostStart : public testing::Test, protected StandbySimulation {
 protected:
  LostStart() : StandbySimulation(1, false, 1) {}

  /// Waits until the action has stopped the container.
  void stop_by(SimHost& host, const json& action) {
    world.send(host, action);
    ASSERT_TRUE(world.time.run_until([this] { return writers().empty(); }, world.time.now() + 30s));
  }
};

TEST_F(LostStart, is_repeated_after_a_handover_that_failed) {
  SimHost& host = world.host(primary);
  stop_by(host, {{"action", "failover"}, {"name", "db"}});
  for (const auto& other : world.hosts) {
    if (other.get() != &host) disks.failing_hosts.insert(other->hostname());
  }
  const auto was_lost = lose_next_start(host, errc::daemon_lost);
  run_for(60s);
  EXPECT_TRUE(*was_lost);
  EXPECT_TRUE(writers().contains(host.hostname()));
}

TEST_F(LostStart, is_repeated_when_the_host_is_switched_on) {
  SimHost& host = world.host(primary);
  stop_by(host, {{"action", "switch-off"}, {"hostname", host.hostname()}, {"guests", "stop"}});
  run_for(10s);
  const auto was_lost = lose_next_start(host, errc::daemon_lost);
  world.send(host, {{"action", "switch-on"}, {"hostname", host.hostname()}});
  run_for(30s);
  EXPECT_TRUE(*was_lost);
  EXPECT_TRUE(writers().contains(host.hostname()));
}

}  // namespace

}  // namespace dockherd::sim
