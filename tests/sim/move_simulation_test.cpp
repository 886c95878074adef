#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sim/seeds.hpp"
#include "tests/sim/wired_herd.hpp"

namespace dockherd::sim {

namespace {

using namespace std::chrono_literals;

/// Containers are moved, updated, drained and rebalanced while agents, daemons and links fail.
/// Those named db… must never run twice, those named web… always.
class MoveSimulation {
 public:
  explicit MoveSimulation(std::uint64_t seed) : world(seed) {
    for (int left = world.random.between(3, 4); left > 0; --left) world.add_host();
    for (const std::string& name : services_) {
      json body{{"Image", "busybox"}, {"Labels", {{"service", name}}}};
      if (name.starts_with("db")) body["Labels"]["dockherd.order"] = "stop-first";
      fakes::DaemonModel& daemon = world.any_host().daemon();
      daemon.handle("POST", "/containers/create?name=" + name, body.dump(), {});
      daemon.start(name, {});
    }
    world.time.run_for(5s);
  }

  std::set<std::string> run() {
    world.loss = world.random.chance(0.5) ? 0.02 : 0;
    for (int step = 0; step < 40; ++step) {
      ask_something();
      watch(world.random.between(0s, 3s));
      if (world.random.chance(0.4)) world.break_something();
      watch(world.random.between(0s, 1s));
      if (world.random.chance(0.4)) world.heal();
    }
    world.loss = 0;
    world.heal();
    watch(90s);
    for (const std::string& service : services_) {
      const auto names = running(service);
      if (names != std::vector{service})
        complaints_.insert(service + " runs in the end as " + json(names).dump());
    }
    for (const auto& host : world.hosts) check_tidy(*host);
    return complaints_;
  }

  WiredHerd world;
  int successors = 0;  ///< That run in the end.

 private:
  std::vector<std::string> running(const std::string& service) const {
    std::vector<std::string> names;
    for (const auto& host : world.hosts) {
      for (const auto& [id, each] : host->daemon().containers()) {
        if (each.state == fakes::ContainerState::running && each.labels.at("service") == service)
          names.push_back(each.name);
      }
    }
    return names;
  }

  void watch(Duration time) {
    const auto look = [this] {
      for (const std::string& service : services_) {
        const std::size_t count = running(service).size();
        if (service.starts_with("db") ? count > 1 : count == 0)
          complaints_.insert(service + " has run " + std::to_string(count) + " times at once");
      }
      return false;
    };
    world.time.run_until(look, world.time.now() + time);
  }

  void check_tidy(SimHost& host) {
    for (const auto& [name, volume] : world.volumes[host.hostname()]) {
      if (name.starts_with("dockherd-move"))
        complaints_.insert("a record is left: " + volume.dump());
    }
    for (const auto& [id, each] : host.daemon().containers()) {
      if (each.state == fakes::ContainerState::running) {
        successors += each.labels.contains("dockherd.move");
      } else if (!each.name.contains("-superseded-")) {
        complaints_.insert(each.name + " is left on " + host.hostname());
      }
    }
  }

  void ask_something() {
    const std::string service = world.random.pick(services_), host = world.any_host().hostname();
    const json move{{"action", "move-container"}, {"id", service}},
        back{{"action", "register"}, {"hostname", host}};
    const std::vector<json> actions{
        move,
        move,
        move,
        back,
        back,
        back,
        {{"action", "drain"}, {"hostname", host}},
        {{"action", "rebalance"}, {"interrupt", true}},
        {{"action", "update-container"}, {"id", service}, {"image", "shop:2"}},
        {{"action", "update-container"}, {"id", service}, {"image", "busybox"}}};
    SimHost& asked = world.any_host();
    if (asked.alive()) world.send(asked, world.random.pick(actions));
  }

  const std::vector<std::string> services_{"db-1", "db-2", "web-1", "web-2"};
  std::set<std::string> complaints_;
};

TEST(MovingHerd, one_of_each_runs_for_many_seeds) {
  int successors = 0;
  const auto seeds = seeds_to_run(4, 1);
  for (const std::uint64_t seed : seeds) {
    MoveSimulation simulation(seed);
    EXPECT_THAT(simulation.run(), testing::IsEmpty()) << "seed " << seed;
    successors += simulation.successors;
  }
  EXPECT_GE(successors, std::ssize(seeds));
}

/// With this seed a host loses its power while it takes back a move whose old container it has
/// already stopped.
TEST(MovingHerd, one_runs_after_a_power_cut_during_a_take_back) {
  MoveSimulation simulation(585);
  EXPECT_THAT(simulation.run(), testing::IsEmpty());
}

/// The states of the containers of all rolling updates, as another host than the first lists them.
std::vector<std::string> states_of_updates(WiredHerd& world) {
  const json answer = world.ask(*world.hosts.back(), {{"action", "list-updates"}});
  std::vector<std::string> states;
  for (const json& row : answer.at("moves")) states.push_back(row.at("state"));
  return states;
}

TEST(MovingHerd, a_rolling_update_takes_one_after_the_other_until_it_is_cancelled) {
  using testing::ElementsAre;
  MoveSimulation simulation(1);
  WiredHerd& world = simulation.world;
  world.ask(*world.hosts.front(), {{"action", "update-containers"},
                                   {"ids", {"web-1", "nobody", "web-2", "db-1"}},
                                   {"image", "shop:2"}});
  const auto until_turn_of = [&world](std::size_t row) {
    for (int i = 0; i < 100 && states_of_updates(world).at(row) != "moving"; ++i)
      world.time.run_for(200ms);
  };
  until_turn_of(0);
  EXPECT_THAT(states_of_updates(world), ElementsAre("moving", "failed", "planned", "planned"));
  until_turn_of(2);
  EXPECT_THAT(states_of_updates(world), ElementsAre("updated", "failed", "moving", "planned"));
  world.ask(*world.hosts.back(), {{"action", "cancel-updates"}});
  world.time.run_for(30s);
  EXPECT_THAT(states_of_updates(world), ElementsAre("updated", "failed", "updated", "skipped"));
}

TEST(MovingHerd, a_second_one_and_a_missing_one_are_found) {
  MoveSimulation simulation(1);
  for (const auto& host : simulation.world.hosts) host->daemon().remove("web-1", {});
  fakes::DaemonModel& daemon = simulation.world.hosts.front()->daemon();
  daemon.handle("POST", "/containers/create?name=twin",
                R"({"Image":"busybox","Labels":{"service":"db-1"}})", {});
  daemon.start("twin", {});
  EXPECT_THAT(simulation.run(), testing::IsSupersetOf({"db-1 has run 2 times at once",
                                                       "web-1 has run 0 times at once",
                                                       "web-1 runs in the end as []"}));
}

}  // namespace

}  // namespace dockherd::sim
