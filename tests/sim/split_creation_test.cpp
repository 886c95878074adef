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
  if (kind == "job")
    return simulation.world.ask(host,
                                {{"action", "run-job"}, {"name", "sum"}, {"image", "busybox"}});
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
  EXPECT_TRUE(created.contains("body") || created.contains("id")) << created;
  world.heal();
  world.time.run_for(15s);
  for (const auto& host : world.hosts) EXPECT_THAT(host->state.conflicts, testing::IsEmpty());
}

TEST(UnnoticedSplit, a_write_is_not_retried_on_the_smaller_side) {
  for (const char* kind : {"service", "config", "project", "job"})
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

}  // namespace

}  // namespace dockherd::sim
