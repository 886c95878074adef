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

TEST_F(VolumeRows, backup_labels_that_do_not_hold_are_a_problem) {
  group.volumes["log"].policy = {{"dockherd.backup", "@daily"}};
  EXPECT_EQ(row()["problems"], json::array());
  group.volumes["log"].policy = {{"dockherd.backup", "@hourly"}};
  EXPECT_THAT(row()["problems"].dump(), testing::HasSubstr("do not hold"));
}

}  // namespace
}  // namespace dockherd::agent
