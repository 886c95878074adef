#include "agent/controllers/standby/group_plan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

using Groups = std::vector<VolumeNames>;

TEST(GroupPlan, volumes_of_containers_that_share_one_are_copied_together) {
  const Groups mounted{{"db", "wal"}, {"cache"}, {"logs", "x"}, {"x", "wal"}, {"mail"}};
  EXPECT_EQ(regroup({}, mounted, {"db", "mail"}), (Groups{{"db", "logs", "wal", "x"}, {"mail"}}));
}

TEST(GroupPlan, a_group_outlasts_the_replacement_of_its_container) {
  const Groups before{{"db", "wal"}};
  EXPECT_EQ(regroup(before, {}, {"db"}), before);
  EXPECT_EQ(regroup(before, {{"db"}}, {"db"}), before);
  EXPECT_EQ(regroup(before, {{"db"}, {"wal"}}, {"db"}), Groups(1, {"db"}));
  EXPECT_EQ(regroup(before, {{"db", "wal"}}, {}), Groups(1));
}

TEST(GroupPlan, groups_are_joined_and_split) {
  EXPECT_EQ(regroup({{"a"}, {"b"}}, {{"a", "b"}}, {"a", "b"}), (Groups{{"a", "b"}, {}}));
  EXPECT_EQ(regroup(Groups(1, {"a", "b"}), {{"a"}, {"b"}}, {"a", "b"}), (Groups{{"a"}, {"b"}}));
}

TEST(GroupPlan, volumes_that_must_stay_are_not_dropped_joined_or_split) {
  const Groups together(1, {"a", "b"}), apart{{"a"}, {"b"}};
  EXPECT_EQ(regroup_keeping(together, together, together, {}), together);
  EXPECT_EQ(regroup_keeping(apart, apart, together, {"a", "b"}), apart);
  EXPECT_EQ(regroup_keeping(together, together, apart, {"a", "b"}), together);
}

TEST(GroupPlan, a_group_whose_volumes_must_stay_gains_those_of_its_containers) {
  const Groups staying(1, {"a", "b"}), mounted{{"a"}, {"b", "c"}};
  EXPECT_EQ(regroup_keeping(staying, staying, mounted, {"a"}), Groups(1, {"a", "b", "c"}));
  EXPECT_EQ(regroup_keeping(staying, {{"a", "b"}, {"c"}}, mounted, {"c"}),
            (Groups{{"a", "b", "c"}, {}}));
}

TEST(GroupPlan, a_project_that_drops_the_labels_overrules_those_of_the_volume) {
  const json inspection = json::parse(R"({"HostConfig": {"Mounts": [
    {"Source": "given", "VolumeOptions": {"Labels": {"dockherd.standby": "2", "other": "x"}}},
    {"Source": "dropped", "VolumeOptions": {"Labels": {"dockherd.project": "shop"}}},
    {"Source": "unsaid", "VolumeOptions": {"Labels": {"other": "x"}}}]}})");
  EXPECT_EQ(labels_of_mount(inspection, "given"),
            (placement::VolumeLabels{{"dockherd.standby", "2"}}));
  EXPECT_EQ(labels_of_mount(inspection, "dropped"), placement::VolumeLabels());
  EXPECT_EQ(labels_of_mount(inspection, "unsaid"), std::nullopt);
}

TEST(GroupPlan, a_container_is_created_again_with_its_anonymous_volumes_and_its_partner) {
  const json inspection = json::parse(R"({"Id": "b2", "Name": "/side", "Image": "sha256:1",
    "Config": {"Image": "pg", "Hostname": "a1", "ExposedPorts": {"5432/tcp": {}}},
    "HostConfig": {"NetworkMode": "container:a1"},
    "Mounts": [{"Type": "volume", "Name": "f00d", "Destination": "/data", "RW": true},
               {"Type": "bind", "Source": "/srv/conf"}, {"Type": "bind", "Source": "/etc/localtime"}]})");
  std::vector containers{GroupContainer(), group_container_of(inspection, true, 2)};
  containers[0].id = "a1";
  containers[0].name = "db";
  refer_by_names(containers);
  EXPECT_EQ(containers[1].body["HostConfig"]["Binds"], json::array({"f00d:/data"}));
  EXPECT_EQ(containers[1].body["HostConfig"]["NetworkMode"], "container:db");
  EXPECT_FALSE(containers[1].body.contains("Hostname"));
  EXPECT_FALSE(containers[1].body.contains("ExposedPorts"));
  EXPECT_THAT(containers[1].folders, testing::ElementsAre("/srv/conf"));
}

}  // namespace
}  // namespace dockherd::agent
