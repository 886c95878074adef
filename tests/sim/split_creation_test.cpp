// The smaller side of a split creates no record, even before it has noticed the split.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/project_labels.hpp"
#include "tests/sim/swarm_simulation.hpp"

namespace dockherd::sim {

namespace {

json create_in_split(SwarmSimulation& simulation, SimHost& host, const std::string& kind) {
  json service{{"Name", "shop_web"}, {"Labels", {{stack_label, "shop"}}}};
  service["TaskTemplate"]["ContainerSpec"]["Image"] = "busybox";
  if (kind == "job" || kind == "cluster") {
    const char* const action = kind == "job" ? "run-job" : "create-cluster";
    return simulation.world.ask(host, {{"action", action}, {"name", "sum"}, {"image", "busybox"}});
  }
  engine_api::SwarmRequest request{"POST", "/" + kind + "s/create", {}, service};
  if (kind == "config") request.body = {{"Name", "settings"}, {"Data", "YQ=="}};
  if (kind == "project") {
    request = {"POST", "/projects/shop/releases"};
    request.body["services"].emplace_back()["spec"] = service;
  }
  return simulation.call(host, std::move(request));
}

void expect_only_the_larger_side_creates(const std::string& kind, int hosts,
                                         const std::set<std::string>& smaller) {
  SCOPED_TRACE(kind + " at " + json(smaller).dump());
  SwarmSimulation simulation(1, hosts);
  WiredHerd& world = simulation.world;
  world.split(smaller);
  const json refused = create_in_split(simulation, world.host(*smaller.begin()), kind);
  EXPECT_THAT(find_text(refused, "error"), testing::HasSubstr("too many hosts are lost"));
  world.time.run_for(3s);
  const json created = create_in_split(simulation, world.host("host1"), kind);
  EXPECT_TRUE(created.is_object() && !created.contains("error")) << created;
  world.heal();
  world.time.run_for(15s);
  for (const auto& host : world.hosts) EXPECT_THAT(host->state.conflicts, testing::IsEmpty());
}

TEST(UnnoticedSplit, a_write_is_not_retried_on_the_smaller_side) {
  for (const char* kind : {"service", "config", "project", "job", "cluster"})
    expect_only_the_larger_side_creates(kind, 3, {"host3"});
}

/// Whichever three hosts the record gets, at least one of these pairs is a majority of them.
TEST(UnnoticedSplit, two_of_five_hosts_create_nothing) {
  for (int first = 2; first <= 5; ++first) {
    for (int second = first + 1; second <= 5; ++second)
      expect_only_the_larger_side_creates(
          "service", 5, {fmt::format("host{}", first), fmt::format("host{}", second)});
  }
}

/// The answer of a host of `side` after that side is cut off, long before any host is lost.
json create_before_hosts_are_lost(int hosts, const std::set<std::string>& side) {
  WiredHerd world(1);
  for (int added = 0; added < hosts; ++added)
    world.add_host([](agent::NodeSettings& settings) { settings.liveness.suspicion = 60s; });
  world.time.run_for(5s);
  world.split(side);
  return world.ask(world.host(*side.begin()),
                   {{"action", "run-job"}, {"name", "a"}, {"image", "busybox"}});
}

/// This job's record goes to host2, host3 and host4, so the write itself would succeed.
TEST(UnnoticedSplit, hosts_that_are_silent_but_not_yet_lost_do_not_count) {
  for (const int hosts : {4, 5}) {
    EXPECT_THAT(find_text(create_before_hosts_are_lost(hosts, {"host2", "host3"}), "error"),
                testing::HasSubstr("too many hosts do not answer: "));
  }
  for (const int hosts : {5, 6}) {  // With six, the side of host1 wins the tie.
    const json created = create_before_hosts_are_lost(hosts, {"host1", "host2", "host3"});
    EXPECT_TRUE(created.contains("id")) << created;
  }
}

}  // namespace

}  // namespace dockherd::sim
