#include "placement/volume_home.hpp"

#include <gtest/gtest.h>

#include <map>

namespace dockherd::placement {
namespace {

TEST(HomeAmong, things_that_differ_in_a_letter_are_spread_over_all_hosts) {
  std::vector<std::string> hosts;
  hosts.reserve(10);
  for (int i = 0; i < 10; ++i) hosts.push_back("host" + std::to_string(i));
  std::map<std::string, int> things;
  for (int i = 100; i < 200; ++i) ++things[home_among(hosts, "ci-" + std::to_string(i))];
  EXPECT_EQ(things.size(), hosts.size());
  std::vector<std::string> others(hosts.rbegin(), hosts.rend());
  EXPECT_EQ(home_among(others, "shop"), home_among(hosts, "shop"));
  EXPECT_EQ(home_among({}, "shop"), "");
}

}  // namespace
}  // namespace dockherd::placement
