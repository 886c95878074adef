#include "agent/controllers/standby/last_rounds.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

struct LastRounds : testing::Test {
  LastRounds() {
    group.primary = "a";
    group.epoch = 2;
    group.volumes["db"].policy = {{"dockherd.standby", "1"}};
    group.standbys = {{"whole", true}, {"new", false}};
  }

  bool keeps(const std::string& host, CopyMoment moment) const {
    CopyReport copy;
    copy.moment = moment;
    return group.former_on(host) != nullptr || has_forgotten_round(group, host, copy);
  }

  VolumeGroup group;
};

TEST_F(LastRounds, a_dropped_copy_is_kept_only_if_it_is_newer_than_the_primary_knew) {
  drop_standby(group, "whole", {CopyMoment(2, 5), true}, 0);
  EXPECT_EQ(group.standby_on("whole"), nullptr);
  EXPECT_FALSE(keeps("whole", {2, 5}));
  EXPECT_TRUE(keeps("whole", {2, 6}));
  EXPECT_FALSE(keeps("new", {2, 6}));
}

TEST_F(LastRounds, the_first_round_after_a_failover_can_be_forgotten) {
  drop_standby(group, "whole", {CopyMoment(1, 5), true}, 0);
  EXPECT_FALSE(keeps("whole", {1, 5}));
  EXPECT_FALSE(keeps("whole", {2, handed_over_moment}));
  EXPECT_TRUE(keeps("whole", {2, 3}));
}

TEST_F(LastRounds, the_end_of_a_first_copy_can_be_forgotten) {
  drop_standby(group, "new", {}, 0);
  EXPECT_FALSE(keeps("new", {}));
  EXPECT_TRUE(keeps("new", {2, 3}));
}

TEST_F(LastRounds, a_whole_copy_that_was_never_reached_is_always_kept) {
  drop_standby(group, "whole", {}, 0);
  EXPECT_TRUE(keeps("whole", {1, 1}));
}

TEST_F(LastRounds, a_new_primary_leaves_a_note_that_has_not_been_checked) {
  group.last_sent["whole"] = {1, 5};
  for (const std::optional<CopyMoment>& latest :
       {std::optional<CopyMoment>(), {CopyMoment(1, 6)}}) {
    note_last_round(group, "whole", latest);
    EXPECT_TRUE(keeps("whole", {1, 6}));
  }
}

TEST_F(LastRounds, a_restored_primary_lowers_a_note_that_it_has_forgotten) {
  group.last_sent["whole"] = {2, 9};
  note_last_round(group, "whole", CopyMoment(2, 5));
  EXPECT_TRUE(keeps("whole", {2, 9}));
}

TEST_F(LastRounds, a_note_that_an_earlier_release_has_left_is_ignored_and_replaced) {
  group.last_sent["whole"] = {1, 5};
  EXPECT_FALSE(keeps("whole", {2, 6}));
  note_last_round(group, "whole", CopyMoment(2, 6));
  EXPECT_TRUE(keeps("whole", {2, 7}));
}

TEST_F(LastRounds, a_first_copy_is_noted_as_unfinished_whether_or_not_it_was_reached) {
  for (const std::optional<CopyMoment>& latest : {std::optional<CopyMoment>(), {CopyMoment()}}) {
    add_standby(group, "added");
    drop_standby(group, "added", {latest, false}, 0);
    EXPECT_TRUE(is_noted_as_unfinished(group, "added"));
    EXPECT_FALSE(keeps("added", {2, handed_over_moment}));
    group.last_sent.clear();
  }
}

TEST_F(LastRounds, a_copy_is_not_noted_as_unfinished_again_once_a_commit_has_removed_the_note) {
  for (const std::optional<CopyMoment>& latest : {std::optional<CopyMoment>(), {CopyMoment()}}) {
    group.last_sent.clear();
    note_last_round(group, "new", latest);
    add_standby(group, "new");
    EXPECT_FALSE(is_noted_as_unfinished(group, "new"));
    EXPECT_EQ(group.standbys.size(), 2U);
  }
}

TEST_F(LastRounds, a_copy_with_a_known_round_is_not_noted_as_unfinished) {
  drop_standby(group, "whole", {CopyMoment(1, 5), true}, 0);
  EXPECT_FALSE(is_noted_as_unfinished(group, "whole"));
  add_standby(group, "added");
  note_last_round(group, "added", CopyMoment(2, 5));
  EXPECT_FALSE(is_noted_as_unfinished(group, "added"));
  EXPECT_TRUE(keeps("added", {2, 5}));
}

TEST_F(LastRounds, a_standby_that_was_added_again_keeps_its_note) {
  drop_standby(group, "new", {CopyMoment(2, 5), true}, 0);
  add_standby(group, "new");
  drop_standby(group, "new", {}, 0);
  EXPECT_FALSE(is_noted_as_unfinished(group, "new"));
  EXPECT_FALSE(keeps("new", {2, 5}));
  EXPECT_TRUE(keeps("new", {2, 6}));
}

TEST_F(LastRounds, a_primary_that_was_restored_during_a_first_copy_lowers_the_note) {
  group.last_sent["new"] = {2, 9};
  drop_standby(group, "new", {CopyMoment(), false}, 0);
  EXPECT_TRUE(keeps("new", {2, 9}));
  EXPECT_FALSE(is_noted_as_unfinished(group, "new"));
}

TEST_F(LastRounds, a_whole_copy_gets_no_note_before_it_has_been_reached) {
  note_last_round(group, "whole", std::nullopt);
  EXPECT_TRUE(group.last_sent.empty());
}

TEST_F(LastRounds, no_copy_is_kept_when_the_user_wants_none) {
  group.volumes["db"].policy = {{"dockherd.standby", "0"}};
  group.last_sent["whole"] = {2, 5};
  drop_standby(group, "whole", {}, 0);
  EXPECT_FALSE(keeps("whole", {2, 6}));
}

}  // namespace
}  // namespace dockherd::agent
