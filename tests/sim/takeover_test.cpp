// What a new primary still has to do after a failover must not be forgotten when the volume's group
// changes, or is no longer needed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/own_volumes.hpp"
#include "tests/sim/standby_simulation.hpp"

namespace dockherd::sim {

namespace {

using testing::HasSubstr;

class Takeover : public testing::Test, protected StandbySimulation {
 protected:
  Takeover() : StandbySimulation(1, false, 1) {}

  /// Returns the new primary, as soon as the record names it.
  SimHost& hand_over() {
    SimHost& old = world.host(primary);
    world.send(old, {{"action", "failover"}, {"name", "db"}});
    const auto is_handed_over = [&] { return primary != old.hostname(); };
    EXPECT_TRUE(world.time.run_until(is_handed_over, world.time.now() + 30s));
    return world.host(primary);
  }

  void set_standbys(const std::string& number) {
    const json labels{{"dockherd.standby", number}, {"dockherd.failover", "manual"}};
    const json answer = world.ask(
        *world.hosts.front(), {{"action", "label-volume"}, {"name", "rows"}, {"labels", labels}});
    ASSERT_EQ(text_at(answer, {"labels", "dockherd.standby"}), number) << answer;
    run_for(30s);
  }

  static void create(SimHost& host, const std::string& name, const std::set<std::string>& volumes) {
    json mounts = json::array();
    for (const std::string& volume : volumes)
      mounts.push_back({{"Type", "volume"}, {"Source", volume}, {"Target", "/" + volume}});
    const json body{{"Image", "busybox"}, {"HostConfig", {{"Mounts", mounts}}}};
    const auto answer =
        host.daemon().handle("POST", "/containers/create?name=" + name, body.dump(), {});
    ASSERT_EQ(answer.status, 201) << answer.body;
  }

  /// The volume `wal`, in a group of its own that has a standby.
  void add_second_volume(SimHost& host) {
    world.volumes[host.hostname()]["wal"] = {
        {"Name", "wal"}, {"Driver", "local"}, {"Labels", {{"dockherd.standby", "1"}}}};
    create(host, "writer", {"wal"});
    run_for(30s);
  }

  const std::string home_record_ = std::string(home_record_prefix) + "rows";
};

TEST_F(Takeover, the_new_home_is_announced_although_the_standby_was_switched_off) {
  world.refused_volumes = {home_record_};
  const std::string next = hand_over().hostname();
  run_for(10s);
  set_standbys("0");
  EXPECT_THAT(row()["problems"].dump(), HasSubstr("where the volume rows is"));

  world.refused_volumes.clear();
  run_for(30s);
  EXPECT_THAT(world.volumes[next][home_record_].dump(), HasSubstr(next));
  EXPECT_FALSE(row().contains("group")) << row();
}

TEST_F(Takeover, the_new_home_is_announced_although_the_volume_joins_another_group) {
  world.refused_volumes = {home_record_};
  SimHost& next = hand_over();
  add_second_volume(next);
  create(next, "reader", {"rows", "wal"});
  run_for(30s);
  EXPECT_EQ(row()["group"], json::array({"rows", "wal"}));

  world.refused_volumes.clear();
  run_for(30s);
  EXPECT_THAT(world.volumes[next.hostname()][home_record_].dump(), HasSubstr(next.hostname()));
}

TEST_F(Takeover, a_volume_keeps_its_standby_while_the_group_that_it_joins_is_being_promoted) {
  world.refused_volumes = {"rows"};
  SimHost& next = hand_over();
  add_second_volume(next);
  ASSERT_EQ(row("wal")["standbys"].size(), 1U) << row("wal");
  create(next, "reader", {"rows", "wal"});
  run_for(30s);
  EXPECT_THAT(row()["problems"].dump(), HasSubstr("no space left on device"));
  EXPECT_EQ(row("wal")["group"], json::array({"wal"}));
  EXPECT_EQ(row("wal")["standbys"].size(), 1U) << row("wal");

  world.refused_volumes.clear();
  run_for(60s);
  EXPECT_EQ(row("wal")["group"], json::array({"rows", "wal"}));
  EXPECT_EQ(row("wal")["standbys"].size(), 1U) << row("wal");
}

TEST_F(Takeover, a_container_is_created_in_the_end_although_the_standby_was_switched_off) {
  SimHost& next = hand_over();
  create(next, "db", {});
  run_for(10s);
  set_standbys("0");
  EXPECT_THAT(row()["problems"].dump(), HasSubstr("another container has its name"));

  next.daemon().handle("DELETE", "/containers/db", "", {});
  run_for(30s);
  EXPECT_TRUE(writers().contains(next.hostname()));
  EXPECT_FALSE(row().contains("group")) << row();
}

TEST_F(Takeover, a_container_that_does_not_start_is_left_alone_once_the_standby_is_off) {
  set_standbys("1");  // The mount of the container below has no labels.
  SimHost& next = hand_over();
  create(next, "db", {});
  run_for(10s);
  next.daemon().handle("DELETE", "/containers/db", "", {});
  create(next, "db", {"rows"});
  next.daemon().handle("POST", "/containers/db/start", "", {});
  next.daemon().handle("POST", "/containers/db/pause", "", {});  // So it cannot be started.
  run_for(10s);
  EXPECT_THAT(row()["problems"].dump(), HasSubstr("cannot start a paused container"));

  set_standbys("0");
  EXPECT_FALSE(row().contains("group")) << row();
}

TEST_F(Takeover, a_start_that_the_daemon_did_not_answer_is_repeated_although_the_standby_is_off) {
  SimHost& next = hand_over();
  create(next, "db", {});
  run_for(10s);
  set_standbys("0");

  const auto was_lost = lose_next_start(next, errc::timeout);
  next.daemon().handle("DELETE", "/containers/db", "", {});
  run_for(30s);
  EXPECT_TRUE(*was_lost);
  EXPECT_TRUE(writers().contains(next.hostname()));
}

// The arbiter of the container's name depends on the seed. Its claims are lost with it.
TEST(SecondTakeover, does_not_wait_for_the_name_that_the_lost_host_had_claimed) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    StandbySimulation herd(seed, false, 1);
    SimHost& old = herd.world.host(herd.primary);
    const auto run_until = [&herd](const std::function<bool()>& is_so) {
      return herd.world.time.run_until(is_so, herd.world.time.now() + 30s);
    };
    herd.world.send(old, {{"action", "failover"}, {"name", "db"}});
    ASSERT_TRUE(run_until([&] { return herd.primary != old.hostname(); }));
    SimHost& next = herd.world.host(herd.primary);
    bool is_creating = false;
    next.process().docker().intercept = [&is_creating](const auto& request) {
      is_creating = is_creating || request.target.ends_with("/create?name=db");
      return std::nullopt;
    };
    ASSERT_TRUE(run_until([&] { return is_creating; }));
    herd.power_off(next);
    herd.run_for(10s);

    herd.world.send(old, {{"action", "failover"}, {"name", "rows"}});
    herd.run_for(20s);
    EXPECT_EQ(herd.writers().size(), 1U) << "seed " << seed << ": " << herd.primary;
  }
}

}  // namespace

}  // namespace dockherd::sim
