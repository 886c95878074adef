// The checks of tests/long/accidents.py on a database's volume: one writer, the newest surviving
// write stays on a disk, and the database runs again, if need be by the remedy that the herd names.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sim/seeds.hpp"
#include "tests/sim/standby_simulation.hpp"

namespace dockherd::sim {

namespace {

class VolumeAccidents : StandbySimulation {
 public:
  explicit VolumeAccidents(std::uint64_t seed)
      : StandbySimulation(seed, true, 1, std::array{2, 3, 2, 3, 5}[seed % 5]) {}

  /// Returns what went wrong.
  std::set<std::string> run(int accidents) {
    for (; accidents > 0 && checker.complaints.empty() && recover(); --accidents) {
      SimHost& hit =
          world.random.chance(0.7) ? world.host(writers().begin()->first) : world.any_host();
      if (!snapshots_.contains(hit.hostname()) || world.random.chance(0.5))
        snapshots_[hit.hostname()] = snapshot_of(hit);
      run_for(world.random.between(0s, 12s));
      damage(hit);
      const Writes surviving = writes_on_disks();
      stay_away(hit);
      recover_with_newest_of(surviving);
    }
    return checker.complaints;
  }

  /// The standby is filled anew while the primary's clock is behind the time of its snapshot.
  std::set<std::string> restore_after_clock_was_set_back() {
    SimHost& host = world.host(primary);
    SimHost& standby = world.host(find_text(row()["standbys"][0], "host"));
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
    restore_docker(host, snapshot);
    const Writes surviving = writes_on_disks();
    heal();
    run_for(5s);
    recover_with_newest_of(surviving);
    return checker.complaints;
  }

 private:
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

  /// The agent's state and Docker's data may be on separate disks.
  void damage(SimHost& hit) {
    const bool is_erased = world.random.chance(0.4), hits_state = world.random.chance(0.6),
               hits_docker = world.random.chance(0.7);
    const Snapshot snapshot = is_erased ? Snapshot() : snapshots_[hit.hostname()];
    world.trace(fmt::format("accident at {}: erased={} state={} docker={}", hit.hostname(),
                            is_erased, hits_state, hits_docker));
    power_off(hit);
    hit.clock_offset = 24h * world.random.between(-1, 1);
    if (hits_state) hit.state.entries = snapshot.state;
    if (!hits_docker) return;
    restore_docker(hit, snapshot);
    if (!is_erased) return;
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

  bool recover() {
    json volume;
    for (const TimePoint end = world.time.now() + 150s; world.time.now() < end; run_for(3s)) {
      volume = row();
      if (has_recovered(volume)) return true;
      if (volume["problems"].dump().find("dockherd failover rows; or") != std::string::npos)
        world.ask(world.any_host(), {{"action", "failover"}, {"name", "rows"}});
    }
    checker.complaints.insert(fmt::format("{} databases run: {}", writers().size(), volume.dump()));
    return false;
  }

  void recover_with_newest_of(const Writes& surviving) {
    if (recover() && !writes_on_disks().contains(*surviving.rbegin()))
      checker.complaints.insert("the newest surviving write is on no disk");
  }

  bool has_recovered(json volume) {
    const auto writing = writers();
    if (writing.size() != 1 || !volume["former"].empty() || volume["standbys"].size() != 1)
      return false;
    if (!disks.of[writing.begin()->first].folders["rows/_data"].contains(1))
      checker.complaints.insert("the database runs on an empty volume");
    return volume["standbys"][0]["state"] == "current" && volume["standbys"][0]["age"] < 4;
  }

  Writes writes_on_disks() const {
    Writes found{0};
    for (const auto& [host, disk] : disks.of) {
      for (const auto& [path, files] : disk.folders) found.insert(files.begin(), files.end());
    }
    return found;
  }

  std::map<std::string, Snapshot> snapshots_;
};

TEST(VolumeAccidents, lose_no_surviving_data_for_many_seeds) {
  for (const std::uint64_t seed : seeds_to_run(1, 0))
    EXPECT_THAT(VolumeAccidents(seed).run(3), testing::IsEmpty()) << "seed " << seed;
}

TEST(VolumeAccidents, a_restored_snapshot_is_noticed_after_the_clock_was_set_back) {
  EXPECT_THAT(VolumeAccidents(1).restore_after_clock_was_set_back(), testing::IsEmpty());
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
