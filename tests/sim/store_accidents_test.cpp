// Records while disks are replaced, restored and filled, in small herds too, and through the
// migration from labels.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>

#include "agent/store/store.hpp"
#include "tests/sim/register_simulation.hpp"
#include "tests/sim/seeds.hpp"

namespace dockherd::sim {

namespace {

using namespace std::chrono_literals;
using DiskContents = std::map<std::string, std::string>;

/// A herd with one record.
struct RecordHerd {
  using enum RegisterSimulation::Change;

  RecordHerd(std::uint64_t seed, int hosts, Duration replaced_after = 1h)
      : simulation(seed, hosts, replaced_after) {
    simulation.create(host(1), key);
    world.time.run_for(5s);
  }

  SimHost& host(std::size_t number) { return *world.hosts.at(number - 1); }
  bool appends(SimHost& at) { return simulation.complete(at, key, append); }

  void boot(SimHost& booted, Duration then = 5s) {
    booted.end_agent(Ending::power_off);
    booted.start_agent();
    world.time.run_for(then);
  }
  void boot_from(SimHost& booted, DiskContents disk) {
    booted.end_agent(Ending::power_off);
    booted.state.entries = std::move(disk);
    boot(booted);
  }
  void forget(SimHost& at, const SimHost& gone) {
    world.time.run_for(5s);
    world.ask(at, {{"action", "forget"}, {"hostname", gone.hostname()}});
    world.time.run_for(2s);
  }

  std::vector<std::string> complaints_when_healed() {
    world.heal();
    world.time.run_for(20s);
    simulation.read_everywhere(key);
    return simulation.complaints();
  }

  const std::string key = "test/a";
  RegisterSimulation simulation;
  WiredHerd& world = simulation.world;
};

/// One accident at a time, each right after an acknowledged change.
struct AccidentStorm : RecordHerd {
  explicit AccidentStorm(std::uint64_t seed)
      : RecordHerd(seed, std::array{1, 2, 3, 5}[seed % 4], 3s) {}

  void step() {
    SimHost &hit = world.any_host(), &other = world.any_host();
    if (simulation.is_absent(key)) simulation.create(other, key);
    if (world.random.chance(0.5)) snapshots[hit.hostname()] = hit.state.entries;
    change(other);
    hit.clock_offset = 24h * world.random.between(-1, 1);
    const int kind = world.random.between(1, world.hosts.size() == 1 ? 2 : 6);
    world.trace(fmt::format("accident {} at {}", kind, hit.hostname()));
    if (kind == 1) cut_all_during_a_write(other);
    if (kind == 2) fill_disk(hit, other);
    if (kind <= 2) return;
    hit.end_agent(Ending::power_off);
    if (kind == 3) hit.state.entries.clear();
    if (kind == 4) hit.state.entries = snapshots[hit.hostname()];
    if (&hit != &other) {
      if (world.random.chance(0.5)) forget(other, hit);
      change(other);
    }
    if (world.random.chance(0.5)) world.split({hit.hostname()});  // Its network is late.
    boot(hit, world.random.between(0s, 8s));
    simulation.begin(hit, key, append);
    world.time.run_for(1s);
  }

  void change(SimHost& at) {
    simulation.complete(at, key, world.random.chance(0.15) ? remove : append);
  }

  void cut_all_during_a_write(SimHost& writer) {
    simulation.begin(writer, key, append);
    world.time.run_for(world.random.between(0ms, 80ms));
    for (const auto& each : world.hosts) each->end_agent(Ending::power_off);
  }

  void fill_disk(SimHost& full, SimHost& writer) {
    full.state.is_full = true;
    change(writer);
    full.state.is_full = false;
  }

  std::map<std::string, DiskContents> snapshots;
};

TEST(StoreAccidents, lose_no_change_and_undo_no_removal_for_many_seeds) {
  for (const std::uint64_t seed : seeds_to_run(1, 0)) {
    AccidentStorm storm(seed);
    std::vector<std::string> complaints;
    for (int step = 0; step < 5 && complaints.empty(); ++step) {
      storm.step();
      complaints = storm.complaints_when_healed();
    }
    EXPECT_THAT(complaints, testing::IsEmpty()) << "seed " << seed;
  }
}

/// Returns the body that an edit at `host` has read, and declined to change.
json declined_body(RecordHerd& herd, SimHost& host) {
  json seen;
  const agent::RecordEdit decline = [&seen](const json& body) -> Result<void> {
    seen = body;
    return Error(errc::declined, "it is not as expected");
  };
  bool has_ended = false;
  asio::co_spawn(host.process().executor(), host.process().node().store().change(herd.key, decline),
                 [&has_ended](const std::exception_ptr& failure, const Result<void>& outcome) {
                   EXPECT_TRUE(!failure && !outcome && outcome.error().code == errc::declined);
                   has_ended = true;
                 });
  EXPECT_TRUE(herd.world.time.run_until([&] { return has_ended; }, herd.world.time.now() + 1min));
  return seen;
}

// A singleton's new task declines, and tries again, as long as the record is not the one it knows.
TEST(UnannouncedVersion, becomes_known_while_another_writer_keeps_declining_it) {
  RecordHerd herd(1, 3);
  const auto known_at = [&herd](std::size_t number) {
    return herd.host(number).process().node().store().find(herd.key)->body;
  };
  ASSERT_TRUE(herd.appends(herd.host(1)));
  herd.world.time.run_for(5s);
  for (const std::size_t other : {2u, 3u})
    herd.world.network.cut(herd.host(other).number(), herd.host(1).number());
  herd.simulation.begin(herd.host(1), herd.key, RecordHerd::append);
  herd.world.time.run_for(200ms);
  herd.host(1).end_agent(Ending::power_off);

  const json unannounced = declined_body(herd, herd.host(2));
  ASSERT_NE(known_at(2), unannounced);
  for (int tries = 0; tries < 10; ++tries) {
    herd.world.time.run_for(1s);
    EXPECT_EQ(declined_body(herd, herd.host(2)), unannounced);
  }
  EXPECT_EQ(known_at(2), unannounced);
  EXPECT_EQ(known_at(3), unannounced);
}

TEST(TwoHostsOfARecord, write_nothing_at_rest_and_refill_the_first_when_it_returns_empty) {
  RecordHerd herd(1, 2);
  const auto writes = [&herd] { return herd.host(1).state.writes + herd.host(2).state.writes; };
  const int before = writes();
  herd.world.time.run_for(11min);
  EXPECT_EQ(writes(), before);
  herd.boot_from(herd.host(1), {});
  herd.world.time.run_for(5s);
  herd.boot_from(herd.host(2), {});
  EXPECT_THAT(herd.complaints_when_healed(), testing::IsEmpty());
}

TEST(TwoHostsOfARecord, the_first_goes_on_alone_but_after_a_boot_only_when_it_is_told) {
  RecordHerd herd(1, 2);
  herd.host(2).end_agent(Ending::power_off);
  EXPECT_TRUE(herd.appends(herd.host(1)));
  herd.boot(herd.host(1));
  EXPECT_FALSE(herd.appends(herd.host(1)));
  EXPECT_THAT(herd.world.ask(herd.host(1), {{"action", "list-nodes"}}).dump(),
              testing::HasSubstr("dockherd forget host2"));
  herd.forget(herd.host(1), herd.host(2));
  EXPECT_TRUE(herd.appends(herd.host(1)));
  EXPECT_THAT(herd.complaints_when_healed(), testing::IsEmpty());
}

TEST(TwoHostsOfARecord, a_forgotten_host_loses_although_it_has_written_later) {
  RecordHerd herd(1, 2);
  herd.world.split({"host1"});
  herd.forget(herd.host(2), herd.host(1));
  ASSERT_TRUE(herd.appends(herd.host(2)));
  const json wanted = herd.host(2).process().node().store().find(herd.key)->body;
  herd.host(1).process().clock().set_wall_offset(24h);
  herd.host(1).state.is_full = true;  // A failed write makes it start a new term.
  ASSERT_FALSE(herd.appends(herd.host(1)));
  herd.host(1).state.is_full = false;
  ASSERT_TRUE(herd.appends(herd.host(1)));
  herd.world.heal();
  herd.world.time.run_for(20s);
  EXPECT_EQ(herd.host(1).process().node().store().find(herd.key)->body, wanted);
}

TEST(StoreAccidents, an_empty_or_outdated_disk_makes_no_quorum_with_a_host_that_missed_a_write) {
  for (const bool is_empty : {true, false}) {
    RecordHerd herd(1, 3);
    const DiskContents disk = is_empty ? DiskContents() : herd.host(1).state.entries;
    ASSERT_TRUE(herd.appends(herd.host(1)));
    herd.world.time.run_for(10s);
    herd.host(3).end_agent(Ending::power_off);
    ASSERT_TRUE(herd.appends(herd.host(1)));
    herd.host(2).end_agent(Ending::power_off);
    herd.boot_from(herd.host(1), disk);
    herd.boot(herd.host(3), 10s);
    EXPECT_FALSE(herd.appends(herd.host(3)));
    herd.boot(herd.host(1));
    EXPECT_FALSE(herd.appends(herd.host(1)));
    EXPECT_THAT(herd.complaints_when_healed(), testing::IsEmpty());
  }
}

TEST(StoreAccidents, what_an_empty_host_creates_alone_does_not_replace_the_record_of_the_herd) {
  for (std::uint64_t seed = 0; seed < 12; ++seed) {
    RecordHerd herd(seed, std::array{2, 3, 5, 5}[seed % 4]);
    const auto body_at = [&](SimHost& host) {
      return host.process().node().store().last_of(herd.key).body;
    };
    ASSERT_TRUE(herd.appends(herd.host(1)));
    const json wanted = body_at(herd.host(1));
    SimHost& empty = herd.world.any_host();
    herd.world.split({empty.hostname()});
    herd.boot_from(empty, {});
    herd.simulation.create(empty, herd.key);
    ASSERT_FALSE(body_at(empty).is_null());
    // The first host that it meets may have no copy of the record.
    herd.world.heal();
    herd.world.split({empty.hostname(), herd.world.any_host().hostname()});
    herd.world.time.run_for(10s);
    herd.world.heal();
    herd.world.time.run_for(20s);
    for (const auto& host : herd.world.hosts) EXPECT_EQ(body_at(*host), wanted) << "seed " << seed;
  }
}

TEST(StoreAccidents, both_definitions_of_a_name_that_was_created_twice_are_kept_for_many_seeds) {
  for (const std::uint64_t seed : seeds_to_run(1, 0)) {
    RecordHerd herd(seed, std::array{2, 3, 5, 5}[seed % 4]);
    const auto body_at = [&](SimHost& host) {
      return host.process().node().store().last_of(herd.key).body;
    };
    const json first = body_at(herd.host(1));
    std::set<std::string> side{herd.host(1).hostname()};
    if (seed % 4 == 3) side.insert(herd.host(2).hostname());
    herd.world.split(side);
    for (std::size_t number = 1; number <= side.size(); ++number) {
      herd.host(number).end_agent(Ending::power_off);
      herd.host(number).clock_offset = 24h * herd.world.random.between(-1, 1);
    }
    for (std::size_t number = 1; number <= side.size(); ++number)
      herd.boot_from(herd.host(number), {});
    herd.simulation.create(herd.host(1), herd.key);
    const json second = body_at(herd.host(1));
    herd.world.heal();
    herd.world.time.run_for(herd.world.random.between(0ms, 3000ms));
    herd.boot(herd.world.any_host(), 30s);

    std::set<json> kept;
    for (const auto& host : herd.world.hosts) {
      kept.insert(body_at(*host));
      for (const std::string& file : host->process().node().store().health().conflict_files)
        kept.insert(json::parse(host->state.conflicts.at(file)).at("body"));
    }
    EXPECT_THAT(kept, testing::UnorderedElementsAre(first, second)) << "seed " << seed;
  }
}

TEST(StoreAccidents, a_new_host_with_a_full_disk_does_not_block_the_records_of_a_single_host) {
  RecordHerd herd(1, 2);
  SimHost &added = herd.host(1), &single = herd.host(2);
  const auto record = [&] { return single.process().node().store().last_of(herd.key); };
  added.end_agent(Ending::power_off);
  herd.boot_from(single, {});
  herd.simulation.create(single, herd.key);
  herd.world.split({added.hostname()});
  herd.boot_from(added, {});
  added.state.is_full = true;
  herd.world.heal();
  herd.world.time.run_for(10s);
  EXPECT_TRUE(herd.appends(single));
  EXPECT_EQ(record().hosts.size(), 1u);
  added.state.is_full = false;
  herd.world.time.run_for(20s);
  EXPECT_EQ(record().hosts.size(), 2u);
}

TEST(StoreAccidents, a_removal_frees_its_replicas_when_the_last_host_has_returned) {
  RecordHerd herd(1, 3);
  const auto has_replica = testing::Contains(testing::Key(testing::StartsWith("dockherd-card-")));
  herd.host(3).end_agent(Ending::power_off);
  ASSERT_TRUE(herd.simulation.complete(herd.host(1), herd.key, RecordHerd::remove));
  herd.world.time.run_for(30s);
  EXPECT_THAT(herd.host(1).state.entries, has_replica);
  herd.boot(herd.host(3), 20s);
  for (const auto& host : herd.world.hosts)
    EXPECT_THAT(host->state.entries, testing::Not(has_replica));
}

TEST(StoreAccidents, a_renamed_host_is_told_to_take_its_old_name) {
  RecordHerd herd(1, 1);
  herd.host(1).change_settings = [](agent::NodeSettings& settings) { settings.hostname = "alpha"; };
  herd.host(1).change_ports = nullptr;
  herd.boot(herd.host(1));
  EXPECT_THAT(herd.world.ask(herd.host(1), {{"action", "list-nodes"}}).dump(),
              testing::HasSubstr("in its conf.json to host1"));
}

TEST(StoreAccidents, records_are_changed_while_the_daemon_is_down) {
  RecordHerd herd(1, 1);
  herd.host(1).set_daemon_up(false);
  herd.boot(herd.host(1));
  EXPECT_TRUE(herd.appends(herd.host(1)));
}

TEST(LabelMigration, loses_nothing_by_a_power_cut_at_any_step_of_a_downgrade_or_an_upgrade) {
  for (Duration delay = 0ms; delay < 700ms; delay += 15ms) {
    RecordHerd herd(1, 1);
    SimHost& host = herd.host(1);
    host.state.is_downgrading = true;
    herd.boot(host, delay);
    host.state.exists = true;  // The user gives the downgrade up.
    host.state.is_downgrading = false;
    herd.boot(host);
    ASSERT_TRUE(herd.appends(host));
    for (const bool is_downgrade : {true, false}) {
      host.state.exists = true;
      host.state.is_downgrading = is_downgrade;
      herd.boot(host, delay);
      herd.boot(host);
      ASSERT_TRUE(herd.appends(host));
      EXPECT_EQ(host.state.entries.empty(), is_downgrade);
      EXPECT_EQ(herd.world.volumes["host1"].empty(), !is_downgrade);
    }
    EXPECT_THAT(herd.simulation.complaints(), testing::IsEmpty());
  }
}

}  // namespace

}  // namespace dockherd::sim
