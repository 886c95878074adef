#include "agent/controllers/services/new_volumes.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

TEST(NewVolumes, get_the_time_unless_a_host_has_them) {
  json body = json::parse(
      R"({"HostConfig": {"Mounts": [{"Source": "new"}, {"Source": "old"}, {"Source": "shared"}]}})");
  json expected = body;
  expected["HostConfig"]["Mounts"][0]["VolumeOptions"]["Labels"]["dockherd.created"] =
      "7.000000000";
  std::vector<placement::HostFacts> hosts(2);
  hosts[1].volumes["old"];
  label_new_volumes(body, {"new", "old"}, hosts, WallTime(std::chrono::seconds(7)));
  EXPECT_EQ(body, expected);
}

}  // namespace
}  // namespace dockherd::agent
