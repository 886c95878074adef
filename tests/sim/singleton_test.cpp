// Services with one replica through cuts and splits, with and without the singleton label.
#include <gtest/gtest.h>

#include "tests/sim/seeds.hpp"
#include "tests/sim/swarm_simulation.hpp"

namespace dockherd::sim {

namespace {

json singleton_spec(const std::string& value = "true") {
  return {{"Labels", {{singleton_label, value}}}};
}

bool worker_doubles_within(SwarmSimulation& simulation, Duration time) {
  const auto runs_twice = [&] { return simulation.copies_of("worker").size() > 1; };
  simulation.world.time.run_until(runs_twice, simulation.world.time.now() + time);
  return runs_twice();
}

TEST(OneReplica, outlasts_short_cuts_and_runs_twice_in_a_long_one) {
  SwarmSimulation simulation(1, 3);
  ASSERT_TRUE(simulation.deploy(simulation.world.any_host(), "worker", 1));
  simulation.world.time.run_for(10s);
  const std::string host = simulation.copies_of("worker").at(0).host;
  for (const auto cut : {3s, 5s, 8s}) {
    simulation.world.split({host});
    ASSERT_FALSE(worker_doubles_within(simulation, cut));
    simulation.world.heal();
    ASSERT_FALSE(worker_doubles_within(simulation, 20s));
  }
  simulation.world.split({host});
  EXPECT_TRUE(worker_doubles_within(simulation, 20s));
}

TEST(Singleton, runs_once_through_splits_and_updates_for_many_seeds) {
  for (const std::uint64_t seed : seeds_to_run(4, 2)) {
    SCOPED_TRACE(seed);
    SwarmSimulation simulation(seed);
    WiredHerd& world = simulation.world;
    ASSERT_TRUE(simulation.deploy(world.any_host(), "worker", 1, singleton_spec()));
    ASSERT_FALSE(worker_doubles_within(simulation, 10s));
    const std::string first = simulation.copies_of("worker").at(0).host;
    world.split({first});
    ASSERT_FALSE(worker_doubles_within(simulation, 40s));
    EXPECT_NE(simulation.copies_of("worker").at(0).host, first);
    for (int step = 0; step < 8; ++step) {
      world.heal();
      if (world.random.chance(0.4))
        simulation.deploy(world.any_host(), "worker", 1, singleton_spec());
      ASSERT_FALSE(worker_doubles_within(simulation, world.random.between(0s, 8s)));
      world.split();
      ASSERT_FALSE(worker_doubles_within(simulation, world.random.between(1s, 45s)));
    }
    world.heal();
    ASSERT_FALSE(worker_doubles_within(simulation, 60s));
    EXPECT_EQ(simulation.copies_of("worker").size(), 1u);
  }
}

TEST(Singleton, is_refused_with_settings_that_would_run_it_twice) {
  SwarmSimulation simulation(1, 1);
  SimHost& host = simulation.world.any_host();
  EXPECT_FALSE(simulation.deploy(host, "worker", 2, singleton_spec()));
  EXPECT_FALSE(simulation.deploy(host, "worker", 0, singleton_spec()));
  EXPECT_FALSE(simulation.deploy(host, "worker", 1, singleton_spec("yes")));
  json starting_first = singleton_spec();
  starting_first["UpdateConfig"]["Order"] = "start-first";
  EXPECT_FALSE(simulation.deploy(host, "worker", 1, starting_first));
  EXPECT_TRUE(simulation.deploy(host, "worker", 2, singleton_spec("false")));
}

}  // namespace

}  // namespace dockherd::sim
