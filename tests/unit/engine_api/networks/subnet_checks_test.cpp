#include "engine_api/networks/subnet_checks.hpp"

#include <gmock/gmock.h>

namespace dockherd::engine_api {
namespace {

std::vector<HerdNode> hosts_speaking(const std::vector<std::string>& versions) {
  std::vector<HerdNode> hosts(versions.size());
  for (std::size_t i = 0; i < versions.size(); ++i) hosts[i].api_version = versions[i];
  return hosts;
}

std::string subnet_for(json body, const std::vector<std::string>& versions) {
  if (!give_ipv6_subnet(body, hosts_speaking(versions))) return "";
  return body["IPAM"]["Config"].back()["Subnet"];
}

TEST(SubnetChecks, an_ipv6_network_gets_one_where_only_some_hosts_would_choose_it) {
  const json app{{"Name", "app"}, {"EnableIPv6", true}};
  const std::string subnet = subnet_for(app, {"1.41", "1.51"});
  EXPECT_THAT(subnet, testing::MatchesRegex("fd[0-9a-f]+:[0-9a-f]+:[0-9a-f]+:[0-9a-f]+::/64"));
  EXPECT_EQ(subnet_for(app, {"1.51", "1.45"}), subnet) << "the same from every node";
  EXPECT_NE(subnet_for({{"Name", "b"}, {"EnableIPv6", true}}, {"1.41", "1.51"}), subnet);
  EXPECT_EQ(subnet_for(app, {"1.51", "1.46"}), "") << "each chooses its own";
  EXPECT_EQ(subnet_for(app, {"1.41", "1.41"}), "") << "the daemon says what is missing";
}

TEST(SubnetChecks, what_was_asked_for_stays) {
  const std::vector<std::string> mixed{"1.41", "1.51"};
  EXPECT_EQ(subnet_for({{"Name", "app"}}, mixed), "");
  EXPECT_EQ(subnet_for({{"Name", "app"}, {"EnableIPv6", false}}, mixed), "");
  json own{{"Name", "app"}, {"EnableIPv6", true}};
  own["IPAM"]["Config"] = json::array({{{"Subnet", "fd00:1::/64"}}});
  EXPECT_EQ(subnet_for(own, mixed), "");
  own["IPAM"]["Config"] = json::array({{{"Subnet", "172.30.5.0/24"}}});
  EXPECT_NE(subnet_for(own, mixed), "");
  for (const json& wrong : {json("x"), json{{"Config", "x"}}}) {
    own["IPAM"] = wrong;
    EXPECT_EQ(subnet_for(own, mixed), "") << wrong;
  }
}

}  // namespace
}  // namespace dockherd::engine_api
