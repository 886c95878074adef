#include "placement/volume_policy.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::placement {
namespace {

using namespace std::chrono_literals;

TEST(VolumePolicy, a_volume_s_label_on_a_container_gives_a_warning) {
  EXPECT_EQ(misplaced_label_warning({{"backup", "1"}, {"dockherd.owner", "ann"}}), "");
  EXPECT_THAT(misplaced_label_warning({{"a", "1"}, {"dockherd.backup", "@daily"}}),
              testing::HasSubstr("dockherd.backup has no effect"));
}

TEST(VolumePolicy, reads_all_labels_and_leaves_others_alone) {
  const auto policy = read_volume_policy({{"dockherd.standby", " 2"},
                                          {"dockherd.standby.interval", "1m30s"},
                                          {"dockherd.failover", "auto"},
                                          {"dockherd.failover.after", "10m"},
                                          {"dockherd.backup", "@daily"},
                                          {"dockherd.backup.keep", "last=3, yearly=1"},
                                          {"dockherd.owner", "ann"},
                                          {"backup", "maybe"}});
  ASSERT_TRUE(policy);
  EXPECT_EQ(policy->standbys, 2);
  EXPECT_EQ(policy->interval, 90s);
  EXPECT_TRUE(policy->fails_over_itself);
  EXPECT_EQ(policy->failover_after, 600s);
  EXPECT_THAT(policy->keep,
              testing::ElementsAre(testing::Pair("last", 3), testing::Pair("yearly", 1)));
  EXPECT_FALSE(read_volume_policy({{"dockherd.standby", "0"}, {"dockherd.backup", "off"}})
                   ->asks_for_anything());
}

TEST(VolumePolicy, names_the_label_that_is_wrong) {
  for (const auto& [label, text] : VolumeLabels{{"dockherd.standby", "4"},
                                                {"dockherd.standby.interval", "30"},
                                                {"dockherd.standby.freeze", "0s"},
                                                {"dockherd.failover", "auto"},
                                                {"dockherd.failover.after", "5s"},
                                                {"dockherd.backup", "daily"},
                                                {"dockherd.backup.keep", "daily=0"},
                                                {"dockherd.backup.secret", "database-password"},
                                                {"dockherd.stanby", "1"},
                                                {"dockherd.backups", "@daily"}}) {
    const auto policy = read_volume_policy({{label, text}});
    ASSERT_FALSE(policy) << label;
    EXPECT_EQ(policy.error().field, label);
  }
}

TEST(VolumePolicy, of_two_volumes_is_the_more_careful) {
  const auto one = read_volume_policy({{"dockherd.standby", "1"},
                                       {"dockherd.failover", "auto"},
                                       {"dockherd.standby.interval", "1h"},
                                       {"dockherd.backup", "@daily"}});
  const auto other = read_volume_policy({{"dockherd.standby", "2"},
                                         {"dockherd.backup", "@hourly"},
                                         {"dockherd.backup.keep", "daily=30"}});
  const VolumePolicy both = stricter(*one, *other);
  EXPECT_EQ(both.standbys, 2);
  EXPECT_EQ(both.interval, 30s);
  EXPECT_FALSE(both.fails_over_itself);
  EXPECT_EQ(both.keep.at("daily"), 30);
  EXPECT_EQ(both.keep.at("weekly"), 4);
  EXPECT_EQ(stricter(*one, VolumePolicy()).interval, 1h);
  EXPECT_TRUE(stricter(VolumePolicy(), *one).fails_over_itself);
}

}  // namespace
}  // namespace dockherd::placement
