#include "agent/api/volume_rows.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

class VolumeRows : public testing::Test {
 protected:
  VolumeRows() {
    group.primary = "a";
    group.volumes["db"].policy = {{"dockherd.standby", "1"}, {"dockherd.backup", "@daily"}};
    group.standbys = {{"b", true}};
    status.standbys["b"].age = 3;
  }

  json row() const {
    const KnownGroup known{group, nullptr, group.policy(), true};
    json made;
    add_group_to_row(made, "db", {known, status});
    return made;
  }

  VolumeGroup group;
  GroupStatus status;
};

TEST_F(VolumeRows, a_standby_is_not_current_without_the_images) {
  EXPECT_EQ(row()["standbys"][0]["state"], "current");
  status.standbys["b"].lacks_images = true;
  EXPECT_EQ(row()["standbys"][0]["state"], "copying");
}

TEST_F(VolumeRows, a_standby_is_not_current_before_a_failover_would_take_it) {
  group.standbys[0].is_whole = false;
  EXPECT_EQ(row()["standbys"][0]["state"], "copying");
}

TEST_F(VolumeRows, a_first_copy_has_no_age_until_a_failover_would_take_it) {
  status.standbys["b"].lacks_images = true;
  EXPECT_EQ(row()["standbys"][0]["age"], 3);
  group.standbys[0].is_whole = false;
  EXPECT_EQ(row()["standbys"][0]["age"], nullptr);
}

TEST_F(VolumeRows, a_lost_host_s_standby_has_the_age_that_it_reports) {
  group.standbys[0].is_whole = false;
  const KnownGroup known{group, nullptr, group.policy(), true};
  json made;
  add_group_to_row(made, "db", {known, std::nullopt, {{"b", {{1, 5}, 7, 0, {"db"}}}}});
  EXPECT_EQ(made["standbys"][0]["age"], 7);
}

TEST_F(VolumeRows, backup_labels_that_do_not_hold_are_a_problem) {
  group.volumes["log"].policy = {{"dockherd.backup", "@daily"}};
  EXPECT_EQ(row()["problems"], json::array());
  group.volumes["log"].policy = {{"dockherd.backup", "@hourly"}};
  EXPECT_THAT(row()["problems"].dump(), testing::HasSubstr("are ignored"));
}

TEST_F(VolumeRows, a_lost_host_s_problem_says_whether_the_herd_will_fail_over) {
  std::map<std::string, CopyReport> copies{{"b", {{1, 5}, 3, 0, {"db"}}}};
  const auto problem = [&](bool is_away = true) {
    const KnownGroup known{group, nullptr, group.policy(), true};
    json made;
    add_group_to_row(made, "db", {known, std::nullopt, copies, {}, 0, false, is_away});
    return made["problems"][0].get<std::string>();
  };
  EXPECT_THAT(problem(), testing::HasSubstr("does not answer. To start from its standby copy"));
  group.failover_after = 20;
  EXPECT_THAT(problem(), testing::ContainsRegex("fails over automatically once .* for 20s"));
  EXPECT_THAT(problem(false),
              testing::HasSubstr("does not answer. To start from its standby copy"));
  group.standbys[0].is_late = true;
  EXPECT_THAT(problem(),
              testing::ContainsRegex("no automatic failover.*fallen behind. To start from"));
  copies["b"].moment = {};
  EXPECT_THAT(problem(), testing::EndsWith("it has no complete copy"));
  copies.clear();
  group.failover_after = 0;
  EXPECT_THAT(problem(), testing::HasSubstr("No standby answers either"));
}

TEST_F(VolumeRows, a_size_that_was_just_measured_comes_before_a_standby_s) {
  status.standbys["b"].size = 30;
  const KnownGroup known{group, nullptr, group.policy(), true};
  for (const bool is_new : {false, true}) {
    json made = empty_volume_row("db");
    made["size"] = 12;
    add_group_to_row(made, "db", {known, status, {}, {}, 0, is_new});
    EXPECT_EQ(made["size"], is_new ? 12 : 30);
  }
}

}  // namespace
}  // namespace dockherd::agent
