#include "agent/controllers/services/new_volumes.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

TEST(NewVolumes, get_a_home_unless_they_exist_or_have_one) {
  json body = json::parse(R"({"HostConfig": {"Mounts": [
      {"Source": "new"}, {"Source": "old"}, {"Source": "shared"},
      {"Source": "chosen", "VolumeOptions": {"Labels": {"dockherd.home": "h3"}}}]}})");
  json expected = body;
  expected["HostConfig"]["Mounts"][0]["VolumeOptions"]["Labels"] = {{"dockherd.home", "h1@7"}};
  std::vector<placement::HostFacts> hosts(2);
  hosts[1].volumes["old"];
  label_new_volumes(body, {"new", "old", "chosen"}, hosts, {"h1", "7"});
  EXPECT_EQ(body, expected);
}

}  // namespace
}  // namespace dockherd::agent
