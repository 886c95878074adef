#include "agent/controllers/standby/failover_plan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

using testing::HasSubstr;

VolumeGroup group_on_a() {
  VolumeGroup group;
  group.primary = "a";
  group.volumes["db"] = {{}, {}, {{"dockherd.standby", "2"}}, true};
  group.standbys = {{"b", true}, {"c", true}};
  group.containers.push_back({"id", "db", "pg", "sha256:1", "", json::object(), true, {}});
  return group;
}

CopyReport copy_at(std::int64_t epoch, std::int64_t moment) {
  return {{epoch, moment}, 0, 0, {"db"}};
}

std::string chosen(const VolumeGroup& group, const FailoverFacts& facts) {
  const auto choice = choose_copy(group, facts);
  return choice ? choice->host : choice.error().message;
}

TEST(FailoverPlan, takes_the_newest_copy_whatever_the_clocks_of_earlier_primaries_said) {
  EXPECT_EQ(chosen(group_on_a(), {{{"b", copy_at(1, 5)}, {"c", copy_at(1, 6)}}}), "c");
  EXPECT_EQ(chosen(group_on_a(), {{{"b", copy_at(2, 5)}, {"c", copy_at(1, 6)}}}), "b");
  EXPECT_THAT(chosen(group_on_a(), {{{"b", {}}, {"c", {}}}}), HasSubstr("no complete copy"));
}

TEST(FailoverPlan, waits_for_a_silent_standby_unless_it_is_known_to_be_older) {
  VolumeGroup group = group_on_a();
  FailoverFacts facts{{{"b", copy_at(1, 5)}}};
  EXPECT_THAT(chosen(group, facts), HasSubstr("c may have a newer copy"));
  group.standbys[1].at_most = {1, 6};
  EXPECT_THAT(chosen(group, facts), HasSubstr("--to b"));
  group.standbys[1].at_most = {1, 4};
  EXPECT_EQ(chosen(group, facts), "b");
}

TEST(FailoverPlan, says_why_a_standby_has_not_told_of_its_copy) {
  FailoverFacts facts;
  facts.errors["c"] = "its daemon is down";
  EXPECT_THAT(chosen(group_on_a(), facts), HasSubstr("b, c (its daemon is down) does not answer"));
}

TEST(FailoverPlan, tells_that_hard_constraints_are_not_checked) {
  VolumeGroup group = group_on_a();
  group.containers[0].body["Env"] = {"constraint:node==a", "constraint:disk==~ssd"};
  EXPECT_THAT(failover_notes(group, {"b", copy_at(1, 5)}),
              testing::ElementsAre("db starts on b despite its constraints: node==a"));
}

TEST(FailoverPlan, a_copy_that_the_user_passes_over_is_kept) {
  VolumeGroup group = group_on_a();
  const auto choice = choose_copy(group, {{{"b", copy_at(1, 5)}}, {}, "b"});
  ASSERT_TRUE(choice);
  fail_over(group, *choice, false, 7);
  EXPECT_EQ(group.primary, "b");
  EXPECT_EQ(group.epoch, 2);
  EXPECT_THAT(group.standbys, testing::IsEmpty());
  EXPECT_TRUE(group.former_on("a")->was_primary && !group.former_on("a")->has_stopped);
  EXPECT_TRUE(group.former_on("c")->has_copy && !group.former_on("c")->was_primary);
  EXPECT_EQ(group.to_start.size(), 1u);
}

TEST(FailoverPlan, a_copy_that_the_primary_has_not_seen_is_kept_and_delays_nothing) {
  VolumeGroup group = group_on_a();
  group.standbys[1].at_most = {1, 4};
  FailoverFacts facts{{{"b", copy_at(1, 5)}}, {}, "", true};
  EXPECT_THAT(choose_copy(group, facts)->passed_over, testing::IsEmpty());
  group.standbys[1].is_unseen = true;
  EXPECT_THAT(choose_copy(group, facts)->passed_over, testing::ElementsAre("c"));
  facts.reports["c"] = copy_at(1, 3);
  EXPECT_THAT(choose_copy(group, facts)->passed_over, testing::ElementsAre("c"));
}

TEST(FailoverPlan, the_other_copies_are_kept_when_an_unseen_one_is_chosen) {
  VolumeGroup group = group_on_a();
  group.standbys[1].is_unseen = true;
  const auto choice = choose_copy(group, {{{"b", copy_at(1, 5)}, {"c", copy_at(1, 6)}}});
  EXPECT_EQ(choice->host, "c");
  EXPECT_THAT(choice->passed_over, testing::ElementsAre("b"));
}

TEST(FailoverPlan, an_unseen_copy_is_kept_when_a_move_has_arrived) {
  VolumeGroup group = group_on_a();
  group.moving_to = "b";
  group.standbys[1].is_unseen = true;
  FailoverFacts facts;
  facts.reports["b"].has_containers = true;
  const FailoverChoice choice = *choose_copy(group, facts);
  EXPECT_THAT(failover_notes(group, choice), testing::ElementsAre(HasSubstr("c may have a newer")));
  fail_over(group, choice, false, 7);
  EXPECT_TRUE(!group.standby_on("c") && group.former_on("c")->has_copy);
}

TEST(FailoverPlan, a_standby_that_is_passed_over_leaves_the_group_and_keeps_its_copy) {
  VolumeGroup group = group_on_a();
  pass_over(group, {"c"}, 7);
  EXPECT_TRUE(group.standby_on("b") && !group.standby_on("c"));
  ASSERT_EQ(group.former.size(), 1u);
  const FormerHost& former = group.former.front();
  EXPECT_TRUE(former.host == "c" && former.has_copy && former.has_stopped && !former.was_primary);
  EXPECT_THAT(former.volumes, testing::ElementsAre("db"));
}

TEST(FailoverPlan, nothing_fails_over_by_itself_to_a_copy_that_is_late_or_incomplete) {
  VolumeGroup group = group_on_a();
  const FailoverFacts facts{{{"b", copy_at(1, 6)}, {"c", copy_at(1, 5)}}, {}, "", true};
  EXPECT_EQ(chosen(group, facts), "b");
  group.volumes["wal"];
  EXPECT_THAT(chosen(group, facts), HasSubstr("lacks wal"));
  group.standbys[0].is_late = true;
  EXPECT_THAT(chosen(group, facts), HasSubstr("fallen behind"));
}

TEST(FailoverPlan, a_missing_image_is_told_to_the_user_and_keeps_the_herd_from_failing_over) {
  FailoverFacts facts{{{"b", copy_at(1, 6)}, {"c", copy_at(1, 5)}}};
  facts.reports["b"].missing_images = {"pg"};
  EXPECT_THAT(failover_notes(group_on_a(), *choose_copy(group_on_a(), facts)),
              testing::ElementsAre(HasSubstr("b lacks the image pg")));
  facts.is_automatic = true;
  EXPECT_THAT(chosen(group_on_a(), facts), HasSubstr("cannot fail over: b lacks the image pg"));
}

TEST(FailoverPlan, an_older_copy_is_not_chosen_while_the_old_host_turns_its_data_into_one) {
  VolumeGroup group = group_on_a();
  fail_over(group, {"b"}, true, 7);
  FailoverFacts facts{{{"a", {}}, {"c", copy_at(1, 5)}}};
  EXPECT_THAT(chosen(group, facts), HasSubstr("a has just handed it over"));
  facts.reports["a"] = copy_at(group.former_on("a")->epoch, 1);
  facts.wanted = "c";
  EXPECT_EQ(chosen(group, facts), "c");
  group.former.clear();
  facts.wanted.clear();
  EXPECT_EQ(chosen(group, facts), "a");
}

TEST(FailoverPlan, a_move_that_has_arrived_is_taken_as_it_is) {
  VolumeGroup group = group_on_a();
  group.moving_to = "d";
  FailoverFacts facts{{{"b", copy_at(1, 6)}, {"c", copy_at(1, 5)}}};
  EXPECT_THAT(chosen(group, facts), HasSubstr("d may have a newer copy"));
  facts.reports["d"].has_containers = true;
  fail_over(group, *choose_copy(group, facts), false, 7);
  EXPECT_EQ(group.primary, "d");
  EXPECT_TRUE(!group.is_promoting && group.to_start.empty());
}

TEST(FailoverPlan, a_host_that_has_handed_all_over_keeps_it_when_its_successor_is_lost) {
  VolumeGroup group = group_on_a();
  fail_over(group, {"b"}, true, 7);
  EXPECT_TRUE(group.former_on("a")->is_copied && group.standby_on("a"));
  fail_over(group, {"c", {}, false, {"a"}}, false, 8);
  EXPECT_EQ(group.former.size(), 2u);
  EXPECT_TRUE(group.former_on("a")->has_copy);
  EXPECT_FALSE(group.former_on("a")->is_copied);
  EXPECT_TRUE(group.former_on("b")->has_copy);
}

TEST(FailoverPlan, the_agent_mounts_only_anonymous_volumes_of_the_group_that_have_no_owner) {
  const std::string bound(64, 'a'), mounted(64, 'b'), owned(64, 'c'), foreign(64, 'd');
  VolumeGroup group;
  group.volumes = {{"db", {}}, {bound, {}}, {mounted, {}}, {owned, {}}};
  group.volumes[owned].labels["dockherd.owner"] = "bob";
  const json mount{{"Type", "volume"}, {"Source", mounted}, {"Target", "/b"}};
  json host_config{{"Binds", {"db:/db", bound + ":/a:z,ro", owned + ":/c", foreign + ":/d"}},
                   {"Mounts", json::array({mount})}};
  const json from_bind{{"Type", "volume"}, {"Source", bound}, {"Target", "/a"}, {"ReadOnly", true}};
  EXPECT_EQ(json(take_anonymous_mounts(host_config, group)), json::array({mount, from_bind}));
  EXPECT_EQ(host_config["Binds"], json::array({"db:/db", owned + ":/c", foreign + ":/d"}));
  EXPECT_EQ(host_config["Mounts"], json::array());
}

TEST(FailoverPlan, partners_that_stay_behind_are_named_and_keep_the_herd_from_failing_over) {
  VolumeGroup group = group_on_a();
  const json body = json::parse(R"({"HostConfig": {"NetworkMode": "container:vpn",
    "PidMode": "container:db", "Links": ["/cache:/side/c", "/db:/side/d"],
    "VolumesFrom": ["db:ro", "files"]}})");
  group.containers.push_back({"id2", "side", "pg", "sha256:1", "", body, true, {}});
  EXPECT_THAT(missing_partners(group),
              testing::ElementsAre(HasSubstr("side cannot start without the container cache,"),
                                   HasSubstr("container files,"), HasSubstr("container vpn,")));
  FailoverFacts facts{{{"b", copy_at(1, 6)}, {"c", copy_at(1, 5)}}};
  EXPECT_EQ(chosen(group, facts), "b");
  facts.is_automatic = true;
  EXPECT_THAT(chosen(group, facts), HasSubstr("cannot fail over: side cannot start without"));
  group.containers.back().runs = false;
  EXPECT_EQ(chosen(group, facts), "b");
}

}  // namespace
}  // namespace dockherd::agent
