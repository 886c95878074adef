// `forget`: of hosts that are lost, and of names that nobody has lost.
#include <gtest/gtest.h>

#include "tests/unit/agent/small_herd.hpp"

namespace dockherd::agent {
namespace {

json forget(const std::string& hostname) {
  return {{"action", "forget"}, {"hostname", hostname}};
}

TEST(Forget, of_a_host_that_nobody_can_have_lost_is_refused) {
  SmallHerd herd(1);
  const ActionAnswer refused = herd.ask(1, forget("host9"));
  EXPECT_EQ(refused.status, 404);
  EXPECT_EQ(refused.body["field"], "hostname");
}

TEST(Forget, says_whether_the_node_that_was_asked_knew_of_the_loss) {
  SmallHerd herd(3, [](NodeSettings& settings) { settings.hosts_in_file["host3"] = {}; });
  herd.power_off({3});
  const json list{{"action", "list-nodes"}};
  ASSERT_TRUE(herd.run_until([&] { return !herd.ask(1, list).body["missing"].empty(); },
                             std::chrono::minutes(1)));
  const ActionAnswer known = herd.ask(1, forget("host3"));
  EXPECT_EQ(known.status, 200);
  EXPECT_EQ(known.body["Response"]["Body"]["known_here"], true);
  EXPECT_EQ(known.body["Response"]["Body"]["listed"], true);
  const ActionAnswer unknown = herd.ask(1, forget("host9"));
  EXPECT_EQ(unknown.status, 200);
  EXPECT_EQ(unknown.body["Response"]["Body"]["known_here"], false);
  EXPECT_EQ(unknown.body["Response"]["Body"]["listed"], false);
}

}  // namespace
}  // namespace dockherd::agent
