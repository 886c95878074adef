#include "tests/sim/standby_simulation.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/standby/last_rounds.hpp"
#include "tests/sim/seeds.hpp"

namespace dockherd::sim {

namespace {

TEST(Standby, one_writer_and_the_newest_copy_for_many_seeds) {
  int promotions = 0;
  const auto seeds = seeds_to_run(7, 2);
  for (const std::uint64_t seed : seeds) {
    const int standbys = seed % 4 < 2 ? 1 : 2;
    StandbySimulation simulation(seed, seed % 2 == 0, standbys);
    simulation.make_trouble(8);
    EXPECT_THAT(simulation.complaints(static_cast<std::size_t>(standbys)), testing::IsEmpty())
        << "seed " << seed;
    promotions += simulation.checker.promotions;
  }
  // A seed has about one failover on average. Any change of timing alters which faults it draws.
  if (seeds.size() >= 10) {
    EXPECT_GT(2 * promotions, static_cast<int>(seeds.size())) << "there was hardly any failover";
  }
}

TEST(Standby, a_reboot_is_no_reason_to_fail_over_and_a_longer_absence_is) {
  StandbySimulation simulation(1, true, 1);
  const std::string first = simulation.writers().begin()->first;
  simulation.power_off(simulation.world.host(first));
  simulation.run_for(35s);
  simulation.heal();
  simulation.run_for(20s);
  ASSERT_EQ(simulation.writers().begin()->first, first);
  simulation.power_off(simulation.world.host(first));
  simulation.run_for(55s);
  EXPECT_EQ(simulation.writers().size(), 1u);
  EXPECT_EQ(simulation.checker.promotions, 1);
}

TEST(Standby, a_host_that_is_cut_off_for_a_while_stops_its_container_and_starts_it_again) {
  StandbySimulation simulation(1, false, 1);
  const auto before = simulation.writers();
  simulation.world.split({before.begin()->first});
  simulation.run_for(25s);
  EXPECT_THAT(simulation.writers(), testing::IsEmpty());
  simulation.heal();
  simulation.run_for(20s);
  EXPECT_EQ(simulation.writers(), before);
}

TEST(Standby, the_only_copy_is_not_overwritten_from_a_new_disk) {
  StandbySimulation simulation(1, true, 1);
  SimHost& host = simulation.world.host(simulation.writers().begin()->first);
  simulation.power_off(host);
  for (const auto& [id, each] : std::map(host.daemon().containers())) host.daemon().remove(id, {});
  simulation.world.volumes[host.hostname()].clear();
  simulation.disks.of[host.hostname()] = {};
  host.state.entries.clear();
  simulation.heal();
  simulation.run_for(60s);
  EXPECT_THAT(simulation.writers(), testing::IsEmpty());
  EXPECT_THAT(simulation.row()["problems"].dump(),
              testing::HasSubstr("is gone from " + host.hostname()));
  simulation.world.ask(host, {{"action", "failover"}, {"name", "db"}});
  simulation.run_for(20s);
  ASSERT_EQ(simulation.writers().size(), 1u);
  EXPECT_TRUE(
      simulation.disks.of[simulation.writers().begin()->first].folders["rows/_data"].contains(1));
}

TEST(Standby, a_primary_that_is_restored_from_a_snapshot_spares_its_standby) {
  StandbySimulation simulation(1, true, 1);
  SimHost& host = simulation.world.host(simulation.writers().begin()->first);
  auto& disk = simulation.disks.of[host.hostname()];
  const auto snapshot = std::pair(disk, host.state.entries);
  simulation.run_for(10s);
  const Writes copied = disk.folders["rows/_data"];
  simulation.run_for(10s);
  simulation.power_off(host);
  std::tie(disk, host.state.entries) = snapshot;
  simulation.heal();
  simulation.run_for(60s);
  EXPECT_THAT(simulation.writers(), testing::IsEmpty());
  EXPECT_THAT(simulation.row()["problems"].dump(), testing::HasSubstr("is older than its standby"));
  simulation.world.ask(host, {{"action", "failover"}, {"name", "db"}});
  simulation.run_for(20s);
  ASSERT_EQ(simulation.writers().size(), 1u);
  EXPECT_TRUE(std::ranges::includes(
      simulation.disks.of[simulation.writers().begin()->first].folders["rows/_data"], copied));
}

TEST(Standby, a_replaced_copy_that_the_primary_has_not_seen_since_its_boot_is_kept) {
  StandbySimulation simulation(1, true, 1);
  const std::string standby = simulation.row()["standbys"][0]["host"];
  simulation.power_off(simulation.world.host(standby));
  simulation.power_off(simulation.world.host(simulation.primary));
  simulation.world.host(simulation.primary).start_agent();
  simulation.run_for(90s);
  simulation.heal();
  simulation.run_for(30s);
  EXPECT_THAT(
      simulation.disks.of[standby].folders,
      testing::Contains(testing::Pair(testing::StartsWith("rows-from-"), testing::Contains(1))));
}

TEST(Standby, a_replaced_copy_that_has_nothing_new_is_removed) {
  StandbySimulation simulation(1, true, 1);
  const std::string standby = simulation.row()["standbys"][0]["host"];
  simulation.power_off(simulation.world.host(standby));
  simulation.run_for(90s);
  simulation.heal();
  simulation.run_for(30s);
  EXPECT_THAT(simulation.world.volumes[standby],
              testing::Not(testing::Contains(testing::Key(testing::AnyOf(
                  testing::StartsWith("rows-from-"), testing::HasSubstr("-standby-"))))));
}

TEST(Standby, a_new_standby_is_noted_as_unfinished_until_just_before_its_first_commit) {
  for (const bool is_for_a_handover : {false, true}) {
    SCOPED_TRACE(is_for_a_handover ? "added for a handover" : "added as a replacement");
    StandbySimulation simulation(1, true, 1, 3);
    WiredHerd& world = simulation.world;
    const std::string standby = simulation.record.standbys.at(0).host;
    std::string added;
    for (const auto& host : world.hosts) {
      if (host->hostname() != simulation.primary && host->hostname() != standby)
        added = host->hostname();
    }
    const auto is_noted = [&] { return agent::is_noted_as_unfinished(simulation.record, added); };
    std::optional<bool> was_noted_at_commit;
    simulation.disks.on_commit = [&](const std::string& host, const Writes&) {
      if (host == added && !was_noted_at_commit) was_noted_at_commit = is_noted();
    };
    if (is_for_a_handover)
      world.send(world.host(standby), {{"action", "failover"}, {"name", "rows"}, {"to", added}});
    else
      simulation.power_off(world.host(standby));
    ASSERT_TRUE(world.time.run_until(is_noted, world.time.now() + 60s));
    simulation.run_for(10s);
    EXPECT_EQ(was_noted_at_commit, false);
  }
}

TEST(Standby, a_handover_can_be_taken_back_whenever_the_new_host_is_lost) {
  for (const Duration delay : {0ms, 200ms, 500ms, 1'000ms}) {
    StandbySimulation simulation(1, false, 1);
    const std::string first = simulation.writers().begin()->first;
    SimHost& old = simulation.world.host(first);
    SimHost& next = simulation.world.host(simulation.row()["standbys"][0]["host"]);
    const Writes written = simulation.disks.of[first].folders["rows/_data"];
    const auto is_handed_over = [&] { return simulation.primary == next.hostname(); };
    simulation.world.send(old, {{"action", "failover"}, {"name", "db"}});
    ASSERT_TRUE(simulation.world.time.run_until(is_handed_over, simulation.world.time.now() + 30s));
    simulation.world.time.run_for(delay);
    simulation.power_off(next);
    simulation.run_for(20s);
    const json answer = simulation.world.ask(old, {{"action", "failover"}, {"name", "rows"}});
    simulation.run_for(10s);
    ASSERT_TRUE(simulation.writers().contains(first)) << answer;
    EXPECT_THAT(simulation.disks.of[first].folders["rows/_data"], testing::IsSupersetOf(written));
    simulation.heal();
    simulation.run_for(40s);
    EXPECT_THAT(simulation.complaints(1), testing::IsEmpty());
  }
}

TEST(Standby, fails_back_by_itself_when_the_new_host_is_lost_during_a_handover) {
  StandbySimulation simulation(1, true, 1);
  SimHost& old = simulation.world.host(simulation.primary);
  const auto answer = simulation.world.send(old, {{"action", "failover"}, {"name", "db"}});
  const auto is_handed_over = [&] { return simulation.primary != old.hostname(); };
  ASSERT_TRUE(simulation.world.time.run_until(is_handed_over, simulation.world.time.now() + 30s));
  simulation.power_off(simulation.world.host(simulation.primary));
  simulation.run_for(70s);
  const json outcome = simulation.world.ask(old, {{"action", "wait-volume"},
                                                  {"host", old.hostname()},
                                                  {"operation", answer->at("operation")}});
  EXPECT_THAT(outcome.dump(), testing::HasSubstr("was lost while it took over"));
  EXPECT_TRUE(simulation.writers().contains(old.hostname()));
}

TEST(Standby, labels_that_are_set_at_the_same_time_all_count) {
  const json labels{{"dockherd.standby.interval", "7s"}, {"dockherd.failover.after", "50s"}};
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    StandbySimulation simulation(seed, true, 1);
    for (const auto& [label, value] : labels.items()) {
      simulation.world.send(
          simulation.world.any_host(),
          {{"action", "label-volume"}, {"name", "rows"}, {"labels", {{label, value}}}});
    }
    simulation.run_for(10s);
    const json row = simulation.row();
    for (const auto& [label, value] : labels.items())
      EXPECT_EQ(row["labels"][label], value) << "seed " << seed;
  }
}

TEST(StandbyChecker, finds_two_writers_where_an_agent_stays_dead) {
  StandbySimulation simulation(1, true, 1);
  simulation.world.host(simulation.writers().begin()->first).end_agent(Ending::killed);
  simulation.run_for(60s);
  EXPECT_THAT(simulation.checker.complaints, testing::Contains(testing::StartsWith("two writers")));
}

TEST(StandbyChecker, finds_an_older_copy_and_a_write_that_is_gone) {
  StandbyChecker checker;
  Writes files;
  checker.note_write(files);
  const Writes older = files;
  checker.note_write(files);
  checker.note_commit("b", files, TimePoint());
  agent::VolumeGroup group;
  group.primary = "a";
  group.is_promoting = true;
  group.standbys.push_back({"b"});
  checker.note_record(group, TimePoint() + 1min);
  checker.note_close("a", older);
  std::map<std::string, SimDisk> disks;
  disks["a"].folders["rows/_data"] = older;
  checker.check_nothing_is_thrown_away(disks);
  EXPECT_THAT(checker.complaints, testing::ElementsAre("1 of 2 writes are on no disk",
                                                       "a was chosen with write 1, and b had 2"));
}

}  // namespace

}  // namespace dockherd::sim
