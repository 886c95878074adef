#include "agent/controllers/standby/stranded_group.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

TEST(StrandedGroup, is_not_stranded_while_any_host_may_have_its_data) {
  VolumeGroup group;
  group.primary = "a";
  group.standbys = {{"b", true}};
  group.moving_to = "c";
  group.former.emplace_back().host = "d";
  for (const char* left : {"a", "b", "c", "d"})
    EXPECT_FALSE(is_stranded(group, [left](const std::string& host) { return host != left; }))
        << left;
  EXPECT_TRUE(is_stranded(group, [](const std::string& host) { return host != "e"; }));
}

TEST(StrandedGroup, is_given_up_only_when_every_protection_is_turned_off) {
  VolumeGroup group;
  group.volumes["db"].policy = {{"dockherd.standby", "1"}};
  group.volumes["log"].policy = {{"dockherd.backup", "@daily"}};
  std::map<std::string, placement::VolumeLabels> overrides{{"db", {{"dockherd.standby", "0"}}}};
  const auto overrides_of = [&overrides](const std::string& volume) { return overrides[volume]; };
  EXPECT_FALSE(is_given_up(group, overrides_of));
  overrides["log"] = {{"dockherd.backup", "off"}};
  EXPECT_TRUE(is_given_up(group, overrides_of));
}

}  // namespace
}  // namespace dockherd::agent
