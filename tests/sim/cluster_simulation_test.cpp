#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/json_path.hpp"
#include "engine_api/networks/network_span.hpp"
#include "tests/sim/seeds.hpp"
#include "tests/sim/wired_herd.hpp"

namespace dockherd::sim {

namespace {

using namespace std::chrono_literals;

/// Clusters are created, scaled, stopped, started and deleted while agents, daemons and links fail.
/// In the end each is as it was last asked to be, and the daemons have its hosts and nothing else.
class ClusterSimulation {
 public:
  explicit ClusterSimulation(std::uint64_t seed) : world(seed) {
    for (int left = world.random.between(3, 5); left > 0; --left)
      world.add_host([](agent::NodeSettings& settings) { settings.lost_task_after = 3s; });
    world.time.run_for(5s);
  }

  /// Only the answer tells whether a request counts: without a yes, both outcomes are allowed.
  void ask(SimHost& host, const std::string& operation, const std::string& name, int nodes = 0) {
    json action{{"action", operation + "-cluster"}, {"name", name}};
    if (nodes != 0) action["nodes"] = nodes;
    if (operation == "create") action["image"] = "busybox";
    world.trace(host.hostname() + " is asked: " + action.dump());
    const json answer = world.ask(host, action);
    const bool is_sure = answer.contains("clusters") || answer.contains("waits_for");
    accepted += is_sure;
    Allowed& allowed = allowed_[name];
    const auto allow = [is_sure](auto& values, auto value) {
      if (is_sure) values.clear();
      values.insert(value);
    };
    if (nodes != 0) allow(allowed.nodes, static_cast<std::size_t>(nodes));
    if (operation == "create" || operation == "delete")
      allow(allowed.exists, operation == "create");
    if (operation == "create" || operation == "start") allow(allowed.states, "ready");
    if (operation == "stop") allow(allowed.states, "stopped");
  }

  void make_trouble(int steps) {
    world.loss = world.random.chance(0.5) ? 0.02 : 0;
    std::vector<std::string> names;
    for (int step = 0; step < steps; ++step) {
      SimHost& host = world.any_host();
      if (host.alive() && (names.empty() || step % 8 == 0)) {
        ask(host, "create", names.emplace_back("c" + std::to_string(step)),
            world.random.between(1, 4));
      } else if (host.alive()) {
        const std::string operation = world.random.pick(actions_);
        ask(host, operation, world.random.pick(names),
            operation == "scale" ? world.random.between(1, 5) : 0);
      }
      world.time.run_for(world.random.between(0s, 2s));
      if (world.random.chance(0.5)) world.break_something();
      if (world.random.chance(0.1)) world.split();
      world.time.run_for(world.random.between(0s, 3s));
      if (world.random.chance(0.4)) world.heal();
    }
    world.loss = 0;
    world.heal();
    world.time.run_for(60s);
    remove_twins();
    world.time.run_for(40s);
  }

  std::set<std::string> complaints() {
    std::set<std::string> all, listed, wanted;
    const json answer = world.ask(*world.hosts.front(), {{"action", "list-clusters"}});
    for (const json& cluster : answer.at("clusters")) {
      const std::string name = cluster["name"];
      const std::string state =
          tells_of_two_networks(cluster) ? "ready" : find_text(cluster, "state");
      const Allowed& allowed = allowed_[name];
      listed.insert(name);
      if (!allowed.states.contains(state) || !allowed.nodes.contains(cluster["nodes"].size()))
        all.insert(fmt::format("{} is not as it was asked for: {}", name, cluster.dump()));
      for (const json& node : cluster["nodes"]) {
        if (node["state"] != "missing")
          wanted.insert(place_of(node["container"], node["host"], state == "ready"));
      }
    }
    for (const auto& [name, allowed] : allowed_) {
      if (!allowed.exists.contains(listed.contains(name)))
        all.insert(name + (listed.contains(name) ? " is not deleted" : " is lost"));
    }
    for (const auto& host : world.hosts) {
      for (const auto& [id, each] : host->daemon().containers()) {
        const std::string place =
            place_of(each.name, host->hostname(), each.state == fakes::ContainerState::running);
        if (wanted.erase(place) == 0) all.insert("not wanted: " + place);
      }
    }
    for (const std::string& place : wanted) all.insert("missing: " + place);
    return all;
  }

  WiredHerd world;
  int accepted = 0;

 private:
  struct Allowed {
    std::set<bool> exists{false};
    std::set<std::size_t> nodes;
    std::set<std::string> states;
  };

  /// A member whose host was lost while it was created is recreated elsewhere. The cluster must
  /// then tell its owner to remove one of the two, which this does.
  void remove_twins() {
    const json answer = world.ask(*world.hosts.front(), {{"action", "list-clusters"}});
    for (const json& cluster : answer.at("clusters")) {
      const std::string told = cluster["missing"].dump();
      for (const json& node : cluster["nodes"]) {
        if (told.find(find_text(node, "name") + ": it is on two hosts: remove one") != told.npos)
          world.host(node["host"]).daemon().remove(find_text(node, "id"), {});
      }
      world.time.touch_all();
      if (told.find("dockherd cluster start") != told.npos)
        ask(*world.hosts.front(), "start", cluster["name"]);
    }
  }

  /// A network that was created on two sides of a split stays two networks
  /// (docs/guides/clusters.md). Such a cluster cannot become ready, and must say that names do not
  /// resolve.
  bool tells_of_two_networks(const json& cluster) const {
    std::set<std::uint32_t> numbers;
    for (const auto& host : world.hosts) {
      for (const json& network : host->daemon().networks()) {
        if (network["Name"] == "cluster-" + find_text(cluster, "name"))
          numbers.insert(engine_api::span_in(network["Labels"].dump()).value().vni);
      }
    }
    const json& missing = cluster["missing"];
    return numbers.size() > 1 && !missing.empty() &&
           std::all_of(missing.begin(), missing.end(), [](const json& why) {
             return why.get<std::string>().ends_with("does not resolve there");
           });
  }

  static std::string place_of(const std::string& container, const std::string& host, bool runs) {
    return fmt::format("{} on {}, {}", container, host, runs ? "running" : "stopped");
  }

  const std::vector<std::string> actions_{"scale", "scale", "scale", "stop",
                                          "start", "start", "delete"};
  std::map<std::string, Allowed> allowed_;
};

TEST(Clusters, end_as_they_were_asked_for_many_seeds) {
  const auto seeds = seeds_to_run(4, 3);
  int accepted = 0;
  for (const std::uint64_t seed : seeds) {
    ClusterSimulation simulation(seed);
    simulation.make_trouble(24);
    EXPECT_THAT(simulation.complaints(), testing::IsEmpty()) << "seed " << seed;
    accepted += simulation.accepted;
  }
  EXPECT_GE(accepted, 3 * std::ssize(seeds));
}

TEST(Clusters, seed_251_left_a_stopped_twin_and_seed_351_removed_a_member_twice) {
  for (const std::uint64_t seed : {251u, 351u}) {
    ClusterSimulation simulation(seed);
    simulation.make_trouble(24);
    EXPECT_THAT(simulation.complaints(), testing::IsEmpty()) << "seed " << seed;
  }
}

TEST(Clusters, seed_403_had_a_former_leader_stop_a_member_that_was_started_again) {
  ClusterSimulation simulation(403);
  simulation.make_trouble(24);
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
}

TEST(Clusters, a_stop_that_was_taken_back_before_it_began_does_not_interrupt_the_members) {
  ClusterSimulation simulation(1);
  WiredHerd& world = simulation.world;
  simulation.ask(*world.hosts.front(), "create", "lab", 2);
  world.time.run_for(20s);
  const auto starts = [&world] {
    std::map<std::string, WallTime> all;
    for (const auto& host : world.hosts) {
      for (const auto& [id, each] : host->daemon().containers()) all[id] = each.started;
    }
    return all;
  };
  const auto before = starts();
  ASSERT_EQ(before.size(), 2u);
  // A stalled host holds up the leader's survey of the members, but not the requests.
  world.hosts.back()->set_frozen(true);
  std::vector<std::shared_ptr<const json>> answers;
  for (const char* action : {"stop-cluster", "start-cluster"}) {
    answers.push_back(world.send(*world.hosts[1], {{"action", action}, {"name", "lab"}}));
    world.time.run_for(300ms);
  }
  world.heal();
  world.time.run_for(20s);
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
  for (const auto& answer : answers) EXPECT_TRUE(answer->contains("clusters")) << *answer;
  EXPECT_EQ(starts(), before);
}

TEST(Clusters, a_member_is_started_again_when_a_former_leader_s_stop_ends_after_the_next_start) {
  ClusterSimulation simulation(1);
  WiredHerd& world = simulation.world;
  SimHost &first = *world.hosts[0], &second = *world.hosts[1];
  first.end_agent(Ending::killed);
  world.time.run_for(20s);
  simulation.ask(second, "create", "lab", 2);
  world.time.run_for(20s);
  for (const auto& host : world.hosts) {
    if (host->alive()) host->process().docker().stop_takes(2s);
  }
  simulation.ask(second, "stop", "lab");
  world.time.run_for(300ms);
  simulation.ask(second, "start", "lab");
  first.start_agent();  // It leads from now on, and finds the members still running.
  world.time.run_for(30s);
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
}

TEST(Clusters, a_stop_waits_for_a_leader_that_was_cut_off_just_after_starting_a_member) {
  ClusterSimulation simulation(1);
  WiredHerd& world = simulation.world;
  SimHost &first = *world.hosts[0], &second = *world.hosts[1];
  simulation.ask(first, "create", "lab", 5);
  const auto runs_a_member = [&first] {
    return std::ranges::any_of(first.daemon().containers(), [](const auto& each) {
      return each.second.state == fakes::ContainerState::running;
    });
  };
  world.time.run_until(runs_a_member, world.time.now() + 20s);
  ASSERT_TRUE(runs_a_member());
  world.split({first.hostname()});
  world.time.run_for(5s);
  simulation.ask(second, "stop", "lab");
  world.time.run_for(10s);
  const json answer = world.ask(second, {{"action", "list-clusters"}});
  EXPECT_EQ(answer.at("clusters").at(0).at("state"), "stopping");
  world.heal();
  world.time.run_for(60s);
  EXPECT_FALSE(runs_a_member());
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
}

TEST(Clusters, have_a_network_that_links_all_hosts_until_they_are_deleted) {
  ClusterSimulation simulation(1);
  WiredHerd& world = simulation.world;
  simulation.ask(world.any_host(), "create", "lab", 5);
  world.time.run_for(20s);
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
  for (const KeptLinks& links : world.links) {
    ASSERT_EQ(links.connected.size(), 1u);
    EXPECT_EQ(links.connected.begin()->second.others.size(), world.hosts.size() - 1);
  }
  simulation.ask(world.any_host(), "delete", "lab");
  world.time.run_for(20s);
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
  for (const auto& host : world.hosts) EXPECT_EQ(host->daemon().networks(), json::array());
}

TEST(Clusters, a_stray_node_and_a_missing_one_are_found) {
  ClusterSimulation simulation(2);
  WiredHerd& world = simulation.world;
  simulation.ask(world.any_host(), "create", "lab", 1);
  world.time.run_for(20s);
  for (const auto& host : world.hosts) host->daemon().remove("node-1.lab", {});
  world.hosts.front()->daemon().create("node-9.lab", "busybox", {});
  world.time.touch_all();
  world.time.run_for(50ms);  // The agents hear of it, but have not fixed it yet.
  EXPECT_THAT(simulation.complaints(),
              testing::ElementsAre(testing::StartsWith("lab is not as it was asked for"),
                                   "not wanted: node-9.lab on host1, stopped"));
}

TEST(Clusters, expire_by_the_time_that_most_clocks_have) {
  for (const auto offset : {24h, -24h}) {
    ClusterSimulation simulation(1);
    WiredHerd& world = simulation.world;
    SimHost& leader = *world.hosts.front();
    leader.clock_offset = offset;
    leader.end_agent(Ending::killed);
    world.heal();
    world.time.run_for(5s);
    // The wrong clock is the leader's when it is ahead, and that of the asked host when it is
    // behind.
    world.ask(
        offset > 0h ? *world.hosts.back() : leader,
        {{"action", "create-cluster"}, {"name", "lab"}, {"image", "busybox"}, {"expire", "2m"}});
    if (offset < 0h) leader.stop_agent(nullptr);
    const auto listed = [&world] {
      return world.ask(*world.hosts.back(), {{"action", "list-clusters"}}).at("clusters");
    };
    world.time.run_for(90s);
    ASSERT_EQ(listed().size(), 1u);
    EXPECT_NE(listed()[0]["state"], "deleting");
    world.time.run_for(90s);
    EXPECT_TRUE(listed().empty() || listed()[0]["state"] == "deleting") << listed();
  }
}

}  // namespace

}  // namespace dockherd::sim
