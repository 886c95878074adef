// The records' register under faults. tests/long/test_planted_mistakes.py shows that these tests
// catch classic mistakes in it.
#include "tests/sim/register_simulation.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sim/seeds.hpp"

namespace dockherd::sim {

namespace {

using namespace std::chrono_literals;
using Change = RegisterSimulation::Change;

void use_labels(SimHost& host) {
  host.end_agent(Ending::killed);
  host.state.is_downgrading = true;
  host.start_agent();
}

/// Clients change two records at random while one fault follows the other.
class RegisterStorm {
 public:
  explicit RegisterStorm(std::uint64_t seed)
      : simulation(seed, 3 + static_cast<int>(seed / 2 % 3), 3s), world_(simulation.world) {
    for (const auto& host : world_.hosts) {
      if (world_.random.chance(0.3)) use_labels(*host);
    }
    world_.time.run_for(5s);
    if (world_.random.chance(0.5)) return;
    for (const auto& host : world_.hosts) {
      host->clock_offset = 24h * world_.random.between(-1, 1);
      host->process().clock().set_wall_offset(host->clock_offset);
    }
  }

  /// A record that was removed in one round is recreated for the next.
  void run(int rounds) {
    for (int round = 0; round < rounds; ++round) {
      for (const std::string& key : keys_) {
        if (round == 0 || simulation.is_absent(key)) simulation.create(living_host(), key);
      }
      world_.time.run_for(1s);
      world_.loss = world_.random.chance(0.5) ? 0.03 : 0;
      for (int step = 0; step < 15; ++step) {
        make_a_fault();
        keep_busy(world_.random.between(0s, 6s));
        if (world_.random.chance(0.4)) world_.heal();
      }
      world_.loss = 0;
      world_.heal();
      world_.time.run_for(20s);
      for (const std::string& key : keys_) simulation.read_everywhere(key);
    }
    for (const auto& host : world_.hosts) EXPECT_THAT(host->state.conflicts, testing::IsEmpty());
  }

  RegisterSimulation simulation;

 private:
  SimHost& living_host() {
    for (;;) {
      if (SimHost& host = world_.any_host(); host.alive()) return host;
    }
  }

  /// Sometimes all hosts write, sometimes one, and sometimes hardly any.
  void keep_busy(Duration time) {
    SimHost* const only = world_.random.chance(0.4) ? &world_.any_host() : nullptr;
    const Duration longest_pause = world_.random.pick(std::vector<Duration>{300ms, 1s, 10s});
    for (const TimePoint end = world_.time.now() + time; world_.time.now() < end;) {
      world_.time.run_until(
          std::min(end, world_.time.now() + world_.random.between(0s, longest_pause)));
      SimHost& host = only != nullptr ? *only : world_.any_host();
      const Change change = world_.random.chance(0.005) ? Change::remove : Change::append;
      if (host.alive()) simulation.begin(host, world_.random.pick(keys_), change);
    }
  }

  void make_a_fault() {
    SimHost &host = world_.any_host(), &other = world_.any_host();
    const int kind = world_.random.between(1, 10);
    world_.trace(fmt::format("fault {} with {} and {}", kind, host.hostname(), other.hostname()));
    if (kind <= 3) world_.break_something();
    if (kind == 4 || kind == 5) world_.split();
    if (kind == 6 && &host != &other) world_.network.cut(host.number(), other.number());
    if (kind == 7) host.set_frozen(true);
    if (kind == 8 && host.alive()) restart(host);
    if (kind == 9) prune(host);
    if (kind == 10 && world_.gone_for_good.empty()) lose_for_good(host, other);
  }

  void restart(SimHost& host) {
    host.end_agent(Ending::killed);
    host.start_agent();
  }

  /// An agent without a database is given the time to write its labels again.
  void prune(SimHost& host) {
    world_.heal();
    if (!host.alive()) return;
    const double loss = std::exchange(world_.loss, 0);
    keep_busy(2s);  // A new agent reads its volumes first.
    world_.volumes[host.hostname()].clear();
    keep_busy(8s);
    world_.loss = loss;
  }

  void lose_for_good(SimHost& host, SimHost& asked) {
    if (&host == &asked || !asked.alive()) return;
    world_.gone_for_good.insert(host.hostname());
    host.end_agent(Ending::power_off);
    keep_busy(3s);
    world_.send(asked, {{"action", "forget"}, {"hostname", host.hostname()}});
  }

  WiredHerd& world_;
  const std::vector<std::string> keys_{"test/a", "test/b"};
};

TEST(Register, is_linearizable_for_many_seeds) {
  const auto seeds = seeds_to_run(2, 0);
  int acknowledged = 0, host_changes = 0;
  for (const std::uint64_t seed : seeds) {
    RegisterStorm storm(seed);
    storm.run(2);
    EXPECT_THAT(storm.simulation.complaints(), testing::IsEmpty()) << "seed " << seed;
    acknowledged += storm.simulation.acknowledged;
    host_changes += storm.simulation.host_changes;
  }
  EXPECT_GE(acknowledged, 20 * std::ssize(seeds));
  EXPECT_TRUE(seeds.size() < 5 || host_changes > 0);
}

/// The leader wrote last, so it needs no new term. It is cut off from the record's other hosts
/// together with hosts that could replace those. Random faults hardly ever leave a record alone for
/// so long.
TEST(Register, is_linearizable_when_a_minority_could_replace_the_other_hosts) {
  const std::string key = "test/a";
  RegisterSimulation simulation(1, 3, 3s);
  WiredHerd& world = simulation.world;
  SimHost &leader = *world.hosts[0], &with_majority = *world.hosts[1];
  simulation.create(leader, key);
  world.add_host();
  world.add_host();
  world.time.run_for(5s);
  ASSERT_TRUE(simulation.complete(leader, key, Change::append));
  world.time.run_for(1s);
  world.split({with_majority.hostname(), world.hosts[2]->hostname()});
  world.time.run_for(20s);
  EXPECT_FALSE(simulation.complete(leader, key, Change::append));
  EXPECT_GT(simulation.host_changes, 0);
  EXPECT_TRUE(simulation.complete(with_majority, key, Change::append));
  world.heal();
  world.time.run_for(20s);
  simulation.read_everywhere(key);
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
}

TEST(Register, a_replaced_host_does_not_bring_back_a_record_that_was_removed_since) {
  const std::string key = "test/a";
  RegisterSimulation simulation(1, 3, 3s);
  WiredHerd& world = simulation.world;
  SimHost &staying = *world.hosts[0], &replaced = *world.hosts[2];
  simulation.create(staying, key);
  world.time.run_for(1s);
  world.add_host();
  replaced.end_agent(Ending::power_off);
  world.time.run_for(15s);
  ASSERT_GT(simulation.host_changes, 0);
  ASSERT_TRUE(simulation.complete(staying, key, Change::remove));
  world.time.run_for(5s);
  for (const auto& host : world.hosts) host->end_agent(Ending::killed);
  world.heal();
  world.time.run_for(10s);
  simulation.read_everywhere(key);
  EXPECT_TRUE(simulation.is_absent(key));
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
}

/// Three hosts that all hold the record, and stay its hosts.
class ThreeHostsOfARecord : public testing::Test {
 protected:
  ThreeHostsOfARecord() {
    simulation.create(first, key);
    world.time.run_for(5s);
  }

  const std::string key = "test/a";
  RegisterSimulation simulation{1, 3, 1h};
  WiredHerd& world = simulation.world;
  SimHost &first = *world.hosts[0], &second = *world.hosts[1], &third = *world.hosts[2];
};

TEST_F(ThreeHostsOfARecord, forgetting_one_does_not_let_a_host_that_missed_a_write_go_on_alone) {
  world.split({first.hostname()});
  world.time.run_for(5s);
  ASSERT_TRUE(simulation.complete(second, key, Change::append));
  world.gone_for_good.insert(third.hostname());
  third.end_agent(Ending::power_off);
  world.ask(first, {{"action", "forget"}, {"hostname", third.hostname()}});
  EXPECT_FALSE(simulation.complete(first, key, Change::append));
  world.heal();
  world.time.run_for(10s);
  simulation.read_everywhere(key);
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
}

TEST_F(ThreeHostsOfARecord, pruned_labels_are_written_again_and_outlast_a_restart_of_all) {
  for (const auto& host : world.hosts) use_labels(*host);
  world.time.run_for(10s);
  for (const auto& host : world.hosts) world.volumes[host->hostname()].clear();
  world.time.run_for(5s);
  for (const auto& host : world.hosts) host->end_agent(Ending::power_off);
  world.heal();
  world.time.run_for(10s);
  simulation.read_everywhere(key);
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
}

TEST_F(ThreeHostsOfARecord, a_copy_that_cannot_be_read_is_no_vote_for_an_older_version) {
  third.end_agent(Ending::killed);
  ASSERT_TRUE(simulation.complete(first, key, Change::append));
  world.time.run_for(1s);
  for (SimHost* host : {&first, &second}) host->end_agent(Ending::killed);
  second.state.entries.lower_bound("dockherd-card-")->second =
      R"({"key":"test/a","card":{"stamp":"?"}})";
  for (SimHost* host : {&second, &third}) host->start_agent();
  world.time.run_for(5s);
  EXPECT_FALSE(simulation.complete(third, key, Change::append));
  world.heal();
  world.time.run_for(10s);
  simulation.read_everywhere(key);
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
}

/// The third host wrote last, with a clock that is a day ahead. It is away while the record is
/// removed, and for longer than the others announce that.
class HostThatMissedARemoval : public ThreeHostsOfARecord {
 protected:
  void SetUp() override {
    third.clock_offset = 24h;
    third.process().clock().set_wall_offset(third.clock_offset);
    ASSERT_TRUE(simulation.complete(third, key, Change::append));
    world.time.run_for(1s);
    third.end_agent(Ending::power_off);
    ASSERT_TRUE(simulation.complete(first, key, Change::remove));
    world.time.run_for(21min);
  }

  void returns() {
    world.heal();
    world.time.run_for(20s);
    simulation.read_everywhere(key);
  }
};

TEST_F(HostThatMissedARemoval, does_not_bring_the_record_back) {
  returns();
  EXPECT_TRUE(simulation.is_absent(key));
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
}

TEST_F(HostThatMissedARemoval, does_not_replace_a_new_record_of_that_name) {
  first.end_agent(Ending::killed);
  first.start_agent();
  world.time.run_for(5s);
  simulation.create(first, key);
  world.time.run_for(1s);
  second.end_agent(Ending::killed);  // So that the old copy is one of the two that are read.
  third.start_agent();
  world.time.run_for(20s);
  returns();
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
}

}  // namespace

}  // namespace dockherd::sim
