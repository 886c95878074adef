// The checks of tests/long/accidents.py on a database's volume: one writer, the newest surviving
// write stays on a disk, and the database runs again, if need be by the remedy that the herd names.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/standby/last_rounds.hpp"
#include "tests/sim/seeds.hpp"
#include "tests/sim/standby_simulation.hpp"

namespace dockherd::sim {

namespace {

class VolumeAccidents : StandbySimulation {
 public:
  VolumeAccidents(std::uint64_t seed, int hosts, int standbys)
      : StandbySimulation(seed, true, standbys, hosts), standbys_(standbys) {}

  /// Returns what went wrong.
  std::set<std::string> run(int accidents) {
    for (; accidents > 0 && checker.complaints.empty() && recover(); --accidents) {
      SimHost& hit =
          world.random.chance(0.7) ? world.host(writers().begin()->first) : world.any_host();
      if (!snapshots_.contains(hit.hostname()) || world.random.chance(0.5))
        snapshots_[hit.hostname()] = snapshot_of(hit);
      run_for(world.random.between(0s, 12s));
      const bool is_live = writers().contains(hit.hostname()) && world.random.chance(0.15);
      if (is_live) roll_back(hit, snapshots_[hit.hostname()]);
      if (!is_live) damage(hit);
      const Writes surviving = writes_on_disks();
      if (is_live) run_for(10s);
      if (!is_live) stay_away(hit);
      recover_with_newest_of(surviving);
    }
    return checker.complaints;
  }

  /// The standby is filled anew while the primary's clock is behind the time of its snapshot.
  std::set<std::string> restore_after_clock_was_set_back() {
    SimHost& host = world.host(primary);
    SimHost& standby = standby_host(0);
    const Snapshot snapshot = snapshot_of(host);
    power_off(host);
    power_off(standby);
    restore_docker(standby, Snapshot());
    host.clock_offset = -24h;
    heal();
    run_for(30s);
    if (!recover()) return checker.complaints;

    power_off(host);
    host.state.entries = snapshot.state;
    return boot_from(host, snapshot);
  }

  std::set<std::string> lose_state_and_restore_from_before_the_first_round() {
    SimHost& host = world.host(primary);
    Snapshot snapshot = snapshot_of(host);
    snapshot.files.stamps.clear();
    run_for(12s);
    power_off(host);
    host.state.entries.clear();
    return boot_from(host, snapshot);
  }

  /// The restored volume goes on with an emptied standby, and then its agent loses its state.
  std::set<std::string> restore_while_the_newer_standby_is_away() {
    SimHost& host = world.host(primary);
    const Writes surviving = restore_and_boot_with(standby_host(0));
    power_off(host);
    host.state.entries.clear();
    heal();
    run_for(20s);
    check_newest_is_on_a_disk(surviving);
    return checker.complaints;
  }

  std::set<std::string> hand_over_while_the_newer_standby_is_away() {
    SimHost &host = world.host(primary), &emptied = standby_host(0);
    const Writes surviving = restore_and_boot_with(emptied);
    world.ask(host, {{"action", "failover"}, {"name", "rows"}, {"to", emptied.hostname()}});
    run_for(10s);
    if (primary != emptied.hostname()) return {"it was not handed over"};
    heal();
    run_for(20s);
    recover_with_newest_of(surviving);
    return checker.complaints;
  }

  enum class Returns { before_the_failover, after_the_failover };

  /// The emptied standby has the latest round, but not the writes from before the restore.
  std::set<std::string> lose_the_restored_host(Returns newer_standby) {
    SimHost &host = world.host(primary), &emptied = standby_host(0), &newer = standby_host(1);
    const Writes surviving = restore_and_boot_with(emptied);
    power_off(host);
    // Two of the record's three hosts are needed, so the newer standby's daemon is what stays away.
    newer.start_agent();
    if (newer_standby == Returns::after_the_failover) newer.set_daemon_up(false);
    run_for(60s);
    if (primary != emptied.hostname()) return {"it has not failed over: " + row().dump()};
    newer.set_daemon_up(true);
    heal();
    run_for(20s);
    recover_with_newest_of(surviving);
    return checker.complaints;
  }

  std::set<std::string> follow_the_advice_when_the_newer_standby_returns() {
    const Writes surviving = restore_and_boot_with(standby_host(0));
    heal();
    run_for(20s);
    if (!recover()) return checker.complaints;
    if (!disks.of[primary].folders["rows/_data"].contains(*surviving.rbegin()))
      checker.complaints.insert("the database does not run on the newer copy");
    return checker.complaints;
  }

  /// With `is_standby_away`, the herd replaces the standby before it returns.
  std::set<std::string> roll_back_while_running(bool is_standby_away) {
    SimHost& host = world.host(primary);
    const Snapshot snapshot = snapshot_of(host);
    run_for(12s);
    if (is_standby_away) power_off(standby_host(0));
    roll_back(host, snapshot);
    const Writes surviving = writes_on_disks();
    run_for(60s);
    heal();
    run_for(20s);
    recover_with_newest_of(surviving);
    return checker.complaints;
  }

  enum class Meanwhile { it_is_replaced, the_volume_is_handed_over };

  std::set<std::string> forget_the_last_round_of_an_absent_standby(Meanwhile meanwhile) {
    SimHost &host = world.host(primary), &standby = standby_host(0);
    power_off_after_a_forgotten_round(standby);
    if (meanwhile == Meanwhile::it_is_replaced) {
      run_for(90s);
    } else {
      const auto third = std::ranges::find_if(
          world.hosts, [&](const auto& each) { return each->alive() && each.get() != &host; });
      run_for(5s);
      const auto answer = world.send(
          host, {{"action", "failover"}, {"name", "rows"}, {"to", (*third)->hostname()}});
      if (!world.time.run_until([&] { return primary != host.hostname(); }, world.time.now() + 15s))
        return {"it was not handed over: " + answer->dump()};
      power_off(host);  // Otherwise it would replace the absent standby at once.
    }
    standby.start_agent();
    run_for(30s);
    heal();
    recover_with_newest_of({forgotten_write});
    return checker.complaints;
  }

  /// The standby is up when the herd replaces it, but has not taken another round.
  std::set<std::string> forget_the_last_round_of_a_failing_standby() {
    SimHost& standby = standby_host(0);
    power_off_after_a_forgotten_round(standby);
    disks.failing_hosts = {standby.hostname()};
    heal();
    run_for(90s);
    if (&standby_host(0) == &standby) return {"it was not replaced"};
    disks.failing_hosts.clear();
    run_for(90s);
    recover_with_newest_of({forgotten_write});
    return checker.complaints;
  }

  /// The primary never learns that the copy is whole. On a full disk, the copy's host would remove
  /// it without a check if the record called it unfinished.
  std::set<std::string> forget_that_a_first_copy_was_finished() {
    SimHost &host = world.host(primary), &first = standby_host(0);
    SimHost* second = nullptr;
    power_off(first);
    disks.on_commit = [&](const auto& name, const Writes&) { second = &world.host(name); };
    if (!world.time.run_until([&] { return second != nullptr; }, world.time.now() + 60s))
      return {"no other host got a copy"};
    disks.on_commit = [](const auto&, const Writes&) {};
    power_off(host);
    power_off(*second);
    host.start_agent();
    first.start_agent();
    run_for(90s);
    if (record.standby_on(second->hostname())) return {"it was not replaced"};
    if (agent::is_noted_as_unfinished(record, second->hostname()))
      return {"a whole copy is noted as unfinished"};
    return {};
  }

  /// The host's clock was ahead when it was the primary for the first time.
  std::set<std::string> restore_after_a_failback() {
    SimHost& host = world.host(primary);
    for (const std::chrono::hours offset : {24h, 0h}) {
      power_off(host);
      host.clock_offset = offset;
      heal();
      run_for(20s);
    }
    for (int failovers = 0; failovers < 2; ++failovers) {
      world.ask(host, {{"action", "failover"}, {"name", "rows"}});
      run_for(30s);
    }
    if (primary != host.hostname()) return {"it has not failed back"};
    const Snapshot snapshot = snapshot_of(host);
    run_for(12s);
    power_off(host);
    return boot_from(host, snapshot);
  }

  /// An earlier release has sent rounds without stamps, so the record does not vouch for them.
  std::set<std::string> upgrade_with_stale_stamps() {
    SimHost& host = world.host(primary);
    const Snapshot snapshot = snapshot_of(host);
    run_for(12s);
    for (const auto& each : world.hosts) {
      power_off(*each);
      for (auto& [name, text] : each->state.entries) {
        if (const auto at = text.find("stamped_renewals"); at != std::string::npos) text[at] = '_';
      }
    }
    disks.of[host.hostname()].stamps = snapshot.files.stamps;
    host.clock_offset = -24h;
    heal();
    run_for(30s);
    json volume = row();
    if (volume["state"] != "available" || volume["standbys"][0]["rounds"] < 2)
      return {volume.dump()};
    return checker.complaints;
  }

 private:
  static constexpr int forgotten_write = 1'000'000;

  struct Snapshot {
    std::map<std::string, std::string> state;
    std::map<std::string, json> volumes;
    SimDisk files;
  };

  Snapshot snapshot_of(const SimHost& host) {
    return {host.state.entries, world.volumes[host.hostname()], disks.of[host.hostname()]};
  }

  void restore_docker(const SimHost& hit, const Snapshot& snapshot) {
    world.volumes[hit.hostname()] = snapshot.volumes;
    disks.of[hit.hostname()] = snapshot.files;
  }

  SimHost& standby_host(std::size_t index) {
    return world.host(find_text(row()["standbys"][index], "host"));
  }

  /// A snapshot with the machine's memory also restores what the agent knows, so the agent misses
  /// the absent standby's last round. Here that round is added to the standby's disk instead.
  void power_off_after_a_forgotten_round(SimHost& standby) {
    power_off(standby);
    SimDisk& disk = disks.of[standby.hostname()];
    for (auto& [path, copy] : disk.copies) copy.moment += 1;
    for (auto& [path, files] : disk.folders) files.insert(forgotten_write);
  }

  /// As `zfs rollback` does, under the running daemon and agent.
  void roll_back(const SimHost& hit, const Snapshot& snapshot) {
    world.trace("rollback at " + hit.hostname());
    // A volume from another epoch would make the database run on whatever it has.
    if (snapshot.files.marks == disks.of[hit.hostname()].marks)
      disks.of[hit.hostname()] = snapshot.files;
  }

  /// Restores the primary and empties that standby, while all other hosts stay off. Returns the
  /// writes that survive this.
  Writes restore_and_boot_with(SimHost& emptied) {
    SimHost& host = world.host(primary);
    const Snapshot snapshot = snapshot_of(host);
    run_for(12s);
    for (const auto& each : world.hosts) power_off(*each);
    restore_docker(host, snapshot);
    restore_docker(emptied, Snapshot());
    Writes surviving = writes_on_disks();
    host.start_agent();
    emptied.start_agent();
    run_for(40s);
    return surviving;
  }

  std::set<std::string> boot_from(const SimHost& host, const Snapshot& snapshot) {
    restore_docker(host, snapshot);
    const Writes surviving = writes_on_disks();
    heal();
    run_for(5s);
    recover_with_newest_of(surviving);
    return checker.complaints;
  }

  enum class Damage { none, restored, erased };

  /// The agent's state and Docker's data may be on separate disks.
  void damage(SimHost& hit) {
    const auto of_state = static_cast<Damage>(world.random.between(0, 2)),
               of_docker = static_cast<Damage>(world.random.between(0, 2));
    world.trace(fmt::format("accident at {}: state={} docker={}", hit.hostname(),
                            static_cast<int>(of_state), static_cast<int>(of_docker)));
    const Snapshot& snapshot = snapshots_[hit.hostname()];
    power_off(hit);
    hit.clock_offset = 24h * world.random.between(-1, 1);
    if (of_state == Damage::restored) hit.state.entries = snapshot.state;
    if (of_state == Damage::erased) hit.state.entries.clear();
    if (of_docker == Damage::restored) restore_docker(hit, snapshot);
    if (of_docker != Damage::erased) return;
    restore_docker(hit, Snapshot());
    for (const auto& [id, each] : std::map(hit.daemon().containers())) hit.daemon().remove(id, {});
  }

  void stay_away(SimHost& hit) {
    SimHost& other = world.any_host();
    const int kind = world.random.between(1, 6);
    world.trace(fmt::format("absence {} with {}", kind, other.hostname()));
    if (kind == 1) run_for(world.random.between(15s, 55s));
    if (kind == 2) {
      for (const auto& host : world.hosts) power_off(*host);
    }
    if (kind == 3 && other.alive()) {
      run_for(6s);
      world.ask(other, {{"action", "forget"}, {"hostname", hit.hostname()}});
      world.ask(other, {{"action", "failover"}, {"name", "rows"}, {"from", hit.hostname()}});
      run_for(8s);
    }
    if (world.random.chance(0.5)) {  // Its network is late.
      world.split({hit.hostname()});
      hit.start_agent();
      run_for(8s);
    }
    heal();
    run_for(5s);
  }

  void follow_advice(const std::string& problems) {
    const auto advises = [&problems](const std::string& options) {
      return problems.contains("dockherd failover rows" + options + "; or");
    };
    json failover{{"action", "failover"}, {"name", "rows"}};
    for (const auto& host : world.hosts) {
      if (!advises(" --to " + host->hostname())) continue;
      failover["to"] = host->hostname();
      checker.note_wanted(host->hostname());
    }
    if (advises("") || failover.contains("to")) world.ask(world.any_host(), failover);
  }

  bool recover() {
    json volume;
    for (const TimePoint end = world.time.now() + 150s; world.time.now() < end; run_for(3s)) {
      volume = row();
      if (has_recovered(volume)) return true;
      follow_advice(volume["problems"].dump());
    }
    checker.complaints.insert(fmt::format("{} databases run: {}", writers().size(), volume.dump()));
    return false;
  }

  void recover_with_newest_of(const Writes& surviving) {
    if (recover()) check_newest_is_on_a_disk(surviving);
  }

  void check_newest_is_on_a_disk(const Writes& surviving) {
    if (!writes_on_disks().contains(*surviving.rbegin()))
      checker.complaints.insert("the newest surviving write is on no disk");
  }

  bool has_recovered(json volume) {
    const auto writing = writers();
    if (writing.size() != 1 || !volume["former"].empty() ||
        std::ssize(volume["standbys"]) != standbys_)
      return false;
    if (!disks.of[writing.begin()->first].folders["rows/_data"].contains(1))
      checker.complaints.insert("the database runs on an empty volume");
    return std::ranges::all_of(volume["standbys"], [](const json& standby) {
      return standby["state"] == "current" && standby["age"] < 4;
    });
  }

  Writes writes_on_disks() const {
    Writes found{0};
    for (const auto& [host, disk] : disks.of) {
      for (const auto& [path, files] : disk.folders) found.insert(files.begin(), files.end());
    }
    return found;
  }

  int standbys_;
  std::map<std::string, Snapshot> snapshots_;
};

TEST(VolumeAccidents, lose_no_surviving_data_for_many_seeds) {
  for (const std::uint64_t seed : seeds_to_run(1, 0)) {
    const int hosts = std::array{2, 3, 2, 3, 5}[seed % 5], standbys = seed % 5 == 3 ? 2 : 1;
    EXPECT_THAT(VolumeAccidents(seed, hosts, standbys).run(3), testing::IsEmpty())
        << "seed " << seed;
  }
}

TEST(VolumeAccidents, a_restored_snapshot_is_noticed_after_the_clock_was_set_back) {
  EXPECT_THAT(VolumeAccidents(1, 3, 1).restore_after_clock_was_set_back(), testing::IsEmpty());
}

TEST(VolumeAccidents, a_snapshot_from_before_the_first_round_is_noticed_without_any_state) {
  EXPECT_THAT(VolumeAccidents(1, 3, 1).lose_state_and_restore_from_before_the_first_round(),
              testing::IsEmpty());
}

TEST(VolumeAccidents, rounds_to_one_standby_do_not_hide_that_another_is_newer) {
  EXPECT_THAT(VolumeAccidents(1, 3, 2).restore_while_the_newer_standby_is_away(),
              testing::IsEmpty());
}

TEST(VolumeAccidents, a_handover_does_not_hide_that_an_absent_standby_is_newer) {
  EXPECT_THAT(VolumeAccidents(1, 3, 2).hand_over_while_the_newer_standby_is_away(),
              testing::IsEmpty());
}

TEST(VolumeAccidents, a_failover_from_a_restored_host_keeps_the_copy_that_it_has_never_seen) {
  for (const auto returns : {VolumeAccidents::Returns::before_the_failover,
                             VolumeAccidents::Returns::after_the_failover})
    EXPECT_THAT(VolumeAccidents(1, 3, 2).lose_the_restored_host(returns), testing::IsEmpty());
}

TEST(VolumeAccidents, the_advised_failover_goes_to_the_newer_standby_that_has_returned) {
  EXPECT_THAT(VolumeAccidents(1, 3, 2).follow_the_advice_when_the_newer_standby_returns(),
              testing::IsEmpty());
}

TEST(VolumeAccidents, a_rollback_under_a_running_agent_is_noticed) {
  EXPECT_THAT(VolumeAccidents(1, 2, 1).roll_back_while_running(false), testing::IsEmpty());
}

TEST(VolumeAccidents, a_rollback_is_noticed_while_the_standby_is_away) {
  EXPECT_THAT(VolumeAccidents(1, 3, 1).roll_back_while_running(true), testing::IsEmpty());
}

TEST(VolumeAccidents, a_standby_keeps_a_round_that_the_primary_has_forgotten) {
  using enum VolumeAccidents::Meanwhile;
  for (const auto meanwhile : {it_is_replaced, the_volume_is_handed_over})
    EXPECT_THAT(VolumeAccidents(1, 3, 1).forget_the_last_round_of_an_absent_standby(meanwhile),
                testing::IsEmpty())
        << static_cast<int>(meanwhile);
}

TEST(VolumeAccidents, a_standby_that_is_replaced_while_it_is_up_keeps_a_forgotten_round) {
  EXPECT_THAT(VolumeAccidents(1, 3, 1).forget_the_last_round_of_a_failing_standby(),
              testing::IsEmpty());
}

TEST(VolumeAccidents, a_first_copy_that_was_committed_is_never_noted_as_unfinished) {
  EXPECT_THAT(VolumeAccidents(1, 3, 1).forget_that_a_first_copy_was_finished(), testing::IsEmpty());
}

TEST(VolumeAccidents, stamps_from_before_a_failover_do_not_hide_a_restored_snapshot) {
  EXPECT_THAT(VolumeAccidents(1, 2, 1).restore_after_a_failback(), testing::IsEmpty());
}

TEST(VolumeAccidents, rounds_that_an_earlier_release_has_sent_raise_no_alarm) {
  EXPECT_THAT(VolumeAccidents(1, 2, 1).upgrade_with_stale_stamps(), testing::IsEmpty());
}

TEST(Standby, a_host_that_has_lost_its_records_and_boots_alone_does_not_undo_a_failover) {
  StandbySimulation simulation(1, true, 1);
  SimHost& old = simulation.world.host(simulation.primary);
  simulation.power_off(old);
  old.state.entries.clear();
  simulation.run_for(60s);
  const auto writers = simulation.writers();
  simulation.world.split({old.hostname()});
  old.start_agent();
  simulation.run_for(10s);
  simulation.heal();
  simulation.run_for(40s);
  EXPECT_EQ(simulation.writers(), writers);
  EXPECT_THAT(simulation.complaints(1), testing::IsEmpty());
}

}  // namespace

}  // namespace dockherd::sim
