#include "tests/sim/swarm_simulation.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/project_labels.hpp"
#include "tests/sim/seeds.hpp"

namespace dockherd::sim {

namespace {

TEST(Swarm, services_end_as_they_were_asked_for_many_seeds) {
  std::size_t containers = 0;
  const auto seeds = seeds_to_run(4, 1);
  for (const std::uint64_t seed : seeds) {
    SwarmSimulation simulation(seed);
    simulation.make_trouble(20);
    EXPECT_THAT(simulation.complaints(), testing::IsEmpty()) << "seed " << seed;
    for (const auto& host : simulation.world.hosts) containers += host->made().size();
    const json problems = simulation.problems_at(*simulation.world.hosts.front());
    for (const json& problem : problems)
      EXPECT_TRUE(problem["resolved"] != 0 || problem["severity"] == "hint")
          << "seed " << seed << problem;
    for (const auto& host : simulation.world.hosts)
      EXPECT_EQ(simulation.problems_at(*host), problems) << "seed " << seed;
  }
  EXPECT_GE(containers, 5 * seeds.size());
}

/// Three services whose containers have `version` as their label. The last one of a broken version
/// finds no host.
engine_api::SwarmRequest release_request(int version, bool is_broken) {
  engine_api::SwarmRequest request{"POST", "/projects/shop/releases"};
  request.body["commit"] = std::to_string(version);
  for (const std::string name : {"shop_api", "shop_web", "shop_worker"}) {
    json spec{{"Name", name},
              {"Labels", {{stack_label, "shop"}}},
              {"UpdateConfig", {{"Parallelism", 1}, {"FailureAction", "rollback"}}}};
    spec["Mode"]["Replicated"]["Replicas"] = 2;
    spec["TaskTemplate"]["ContainerSpec"] = {{"Image", "busybox"},
                                             {"Labels", {{"release", std::to_string(version)}}}};
    if (is_broken && name == "shop_worker")
      spec["TaskTemplate"]["Resources"]["Reservations"]["MemoryBytes"] = std::int64_t{1} << 50;
    request.body["services"].emplace_back()["spec"] = spec;
  }
  return request;
}

/// `up` exits with 0 as soon as its host says that its release has succeeded. This asks in the same
/// way, and looks at the daemons at that moment.
class ReleaseWatcher {
 public:
  explicit ReleaseWatcher(SwarmSimulation& simulation) : simulation_(simulation) {}

  void run_for(Duration length) {
    WiredHerd& world = simulation_.world;
    for (const TimePoint end = world.time.now() + length; world.time.now() < end;) {
      for (const auto& host : world.hosts) {
        if (host->alive()) look_at(*host);
      }
      world.time.run_for(500ms);
    }
  }

  std::size_t successes() const { return seen_.size(); }

  std::vector<std::string> complaints;

 private:
  void look_at(SimHost& host) {
    const json answer = simulation_.call(host, {"GET", "/projects/shop"});
    for (const json& release : member_at(answer, {"body", "releases"})) {
      if (release["state"] != "succeeded" || release["was_adopted"] == true) continue;
      const int version = std::stoi(find_text(release, "commit"));
      if (!seen_.insert(version).second) continue;
      for (const char* name : {"shop_api", "shop_web", "shop_worker"}) {
        if (count_created(name, version) < 2)
          complaints.push_back(fmt::format("{} has not served {}", name, release.dump()));
      }
    }
  }

  /// A fault may have stopped the containers since, so those count, too.
  std::ptrdiff_t count_created(const std::string& service, int version) const {
    std::ptrdiff_t count = 0;
    for (const auto& host : simulation_.world.hosts) {
      for (const auto& [id, each] : host->daemon().containers()) {
        count += each.name.starts_with(service + ".") && !each.name.ends_with(starting_suffix) &&
                 each.labels.at("release") == std::to_string(version);
      }
    }
    return count;
  }

  SwarmSimulation& simulation_;
  std::set<int> seen_;
};

TEST(Swarm, a_project_ends_on_its_last_good_release_for_many_seeds) {
  std::set<std::string> outcomes;
  for (const std::uint64_t seed : seeds_to_run(4, 1)) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    SwarmSimulation simulation(seed);
    WiredHerd& world = simulation.world;
    ReleaseWatcher watcher(simulation);
    for (int version = 1; version <= 12; ++version) {
      // A rival's release is good when this one is broken, and the other way around.
      if (SimHost& host = world.any_host(); host.alive() && version > 2 && world.random.chance(0.4))
        simulation.send(host, release_request(101 + version, version % 2 == 1));
      if (SimHost& host = world.any_host(); host.alive())
        simulation.call(host, release_request(version, version % 2 == 0));
      // The first good and the first broken release are left in peace.
      watcher.run_for(version <= 2 ? Duration(40s) : world.random.between(0s, 3s));
      if (version > 1 && world.random.chance(0.5)) world.break_something();
      if (version > 1 && world.random.chance(0.1)) world.split();
      watcher.run_for(world.random.between(0s, 20s));
      if (world.random.chance(0.5)) world.heal();
    }
    world.heal();
    watcher.run_for(50s);
    world.time.run_for(100s);
    EXPECT_GT(watcher.successes(), 0U);
    EXPECT_THAT(watcher.complaints, testing::IsEmpty());
    const json project =
        simulation.call(*world.hosts.front(), {"GET", "/projects/shop"}).at("body");
    int good = 0;
    for (const json& release : project["releases"]) {
      outcomes.insert(find_text(release, "state"));
      EXPECT_EQ(release["was_adopted"], false) << project;
      if (release["state"] != "succeeded" || release["was_adopted"] == true) continue;
      good = std::stoi(find_text(release, "commit"));
      EXPECT_EQ(good % 2, 1) << project;
    }
    const auto is_good = testing::Field(&SwarmSimulation::Copy::release, good);
    for (const char* name : {"shop_api", "shop_web", "shop_worker"})
      EXPECT_THAT(simulation.copies_of(name), testing::ElementsAre(is_good, is_good)) << project;
  }
  outcomes.erase("failed");  // A rollback can time out while hosts are away.
  EXPECT_THAT(outcomes, testing::ElementsAre("rolled back", "succeeded"));
}

TEST(Swarm, the_watcher_complains_of_a_successful_release_without_containers) {
  SwarmSimulation simulation(1, 3);
  simulation.call(simulation.world.any_host(), release_request(1, false));
  simulation.world.time.run_for(40s);
  for (const auto& host : simulation.world.hosts) {
    while (!host->daemon().containers().empty())
      host->daemon().remove(std::string(host->daemon().containers().begin()->first), {});
  }
  ReleaseWatcher watcher(simulation);
  watcher.run_for(1ms);
  EXPECT_THAT(watcher.complaints, testing::SizeIs(3));
}

TEST(Swarm, the_checker_complains_of_a_missing_copy) {
  SwarmSimulation simulation(1);
  simulation.deploy(simulation.world.any_host(), "each", 0);
  simulation.world.time.run_for(10s);
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
  SimHost& host = *simulation.world.hosts.back();
  host.end_agent(Ending::killed);
  host.daemon().remove(std::string(host.daemon().containers().begin()->first), {});
  EXPECT_THAT(simulation.complaints(), testing::SizeIs(2));
}

TEST(Swarm, an_update_keeps_its_bounds_and_goes_on_when_the_leader_restarts) {
  for (const bool starts_first : {true, false}) {
    SwarmSimulation simulation(2, 3);
    WiredHerd& world = simulation.world;
    const json spec{{"UpdateConfig",
                     {{"Parallelism", 2}, {"Order", starts_first ? "start-first" : "stop-first"}}}};
    simulation.deploy(world.any_host(), "web", 6, spec);
    world.time.run_for(10s);
    simulation.deploy(world.any_host(), "web", 6, spec);
    std::ptrdiff_t fewest = 6, most = 6, updated = 0;
    for (int look = 0; look < 1'200; ++look) {
      if (look == 70) world.hosts.front()->end_agent(Ending::killed);
      if (look == 80) world.heal();
      world.time.run_for(50ms);
      const auto copies = simulation.copies_of("web");
      const auto serving = std::ranges::count_if(copies, &SwarmSimulation::Copy::serves);
      const auto now_updated = std::ranges::count(copies, 2, &SwarmSimulation::Copy::release);
      EXPECT_GE(now_updated, std::exchange(updated, now_updated));
      fewest = std::min(fewest, serving);
      most = std::max(most, starts_first ? serving : std::ssize(copies));
    }
    EXPECT_EQ(fewest, starts_first ? 6 : 4);
    EXPECT_LE(most, starts_first ? 8 : 6);
    EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
  }
}

TEST(Swarm, takes_changes_after_three_of_five_hosts_are_lost_a_minute_apart) {
  SwarmSimulation simulation(3, 5);
  WiredHerd& world = simulation.world;
  SimHost& last = *world.hosts.back();
  ASSERT_TRUE(simulation.deploy(last, "web", 5));
  for (std::size_t lost = 0; lost < 3; ++lost) {
    world.time.run_for(60s);
    world.gone_for_good.insert(world.hosts[lost]->hostname());
    world.hosts[lost]->end_agent(Ending::power_off);
  }
  world.time.run_for(20s);
  EXPECT_THAT(simulation.copies_of("web"), testing::SizeIs(5));
  EXPECT_TRUE(simulation.deploy(last, "web", 2));
  world.time.run_for(60s);
  EXPECT_THAT(simulation.copies_of("web"), testing::SizeIs(2));
}

TEST(Swarm, the_last_host_lists_the_others_as_lost_until_they_return) {
  SwarmSimulation simulation(5, 3);
  WiredHerd& world = simulation.world;
  const auto lost_hosts = [&](SimHost& asked) {
    std::vector<bool> are_open;
    for (const json& problem : simulation.problems_at(asked)) {
      if (problem["kind"] == "host-lost") are_open.push_back(problem["resolved"] == 0);
    }
    return are_open;
  };
  world.time.run_for(20s);
  for (std::size_t lost = 0; lost < 2; ++lost) {
    world.hosts[lost]->end_agent(Ending::power_off);
    world.time.run_for(30s);
  }
  EXPECT_THAT(lost_hosts(*world.hosts.back()), testing::ElementsAre(true, true));
  world.heal();
  world.time.run_for(40s);
  EXPECT_THAT(lost_hosts(*world.hosts.front()), testing::ElementsAre(false, false));
}

void break_a_link_and_restart_both_ends(std::size_t one, std::size_t other) {
  SCOPED_TRACE(testing::Message() << one << " and " << other);
  SwarmSimulation simulation(5, 3);
  WiredHerd& world = simulation.world;
  const auto expect_one_problem = [&](bool is_open) {
    for (const auto& host : world.hosts) {
      const json problems = simulation.problems_at(*host);
      ASSERT_EQ(problems.size(), 1u) << host->hostname() << problems;
      EXPECT_EQ(problems[0]["kind"], "link-broken");
      EXPECT_EQ(problems[0]["resolved"] == 0, is_open) << host->hostname();
    }
  };
  world.time.run_for(20s);
  world.network.cut(world.hosts[one]->number(), world.hosts[other]->number());
  world.network.cut(world.hosts[other]->number(), world.hosts[one]->number());
  world.time.run_for(30s);
  expect_one_problem(true);
  for (const std::size_t restarted : {other, one}) {
    world.hosts[restarted]->end_agent(Ending::power_off);
    world.hosts[restarted]->start_agent();
    world.time.run_for(60s);
    expect_one_problem(true);
  }
  world.heal();
  world.time.run_for(60s);
  expect_one_problem(false);
}

TEST(Swarm, a_broken_link_is_one_problem_at_every_host_also_after_restarts) {
  break_a_link_and_restart_both_ends(0, 1);
  break_a_link_and_restart_both_ends(0, 2);
  break_a_link_and_restart_both_ends(1, 2);
}

TEST(Swarm, a_task_is_restarted_while_its_record_has_no_quorum) {
  SwarmSimulation simulation(4, 3);
  WiredHerd& world = simulation.world;
  simulation.deploy(world.any_host(), "each", 0);
  world.time.run_for(10s);
  SimHost& alone = *world.hosts.back();
  world.split({alone.hostname()});
  world.time.run_for(10s);
  alone.daemon().exit(alone.daemon().containers().begin()->first, 1, {});
  world.time.touch_all();
  EXPECT_THAT(simulation.copies_of("each"), testing::SizeIs(2));
  world.time.run_for(10s);
  EXPECT_THAT(simulation.copies_of("each"), testing::SizeIs(3));
  EXPECT_FALSE(simulation.deploy(alone, "each", 0));
  EXPECT_FALSE(simulation.deploy(alone, "new", 1));
}

}  // namespace

}  // namespace dockherd::sim
