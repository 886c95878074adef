#include "agent/network/name_asker.hpp"

#include <gmock/gmock.h>

namespace dockherd::agent {
namespace {

/// Of a container with one name server of its own, in these networks of the herd.
NameAsker asker_with(const std::string& server, const std::vector<std::string>& joined) {
  std::vector<OwnNetwork> networks{{"1", "front", 1, "10.77.0.1", "10.77.0.0/24"},
                                   {"2", "back", 2, "10.78.0.1", "10.78.0.0/24"},
                                   {"3", "closed", 3, "10.79.0.1", "10.79.0.0/24"}};
  networks.back().is_internal = true;
  json inspection{{"HostConfig", {{"Dns", json::array({server})}}}};
  for (const std::string& name : joined)
    inspection["NetworkSettings"]["Networks"][name]["IPAddress"] = "10.78.0.2";
  return name_asker_in(inspection, networks, Resolvers());
}

TEST(NameAsker, one_that_asks_the_agent_first_is_not_redirected) {
  const NameAsker asker = asker_with("10.77.0.1", {"front", "back"});
  EXPECT_EQ(asker.redirected_server, "");
  EXPECT_TRUE(asker.has_hosts_servers);
}

TEST(NameAsker, one_that_has_left_its_first_network_is_redirected_to_another) {
  const NameAsker asker = asker_with("10.77.0.1", {"back"});
  EXPECT_EQ(asker.redirected_server, "10.77.0.1");
  EXPECT_EQ(asker.gateway, "10.78.0.1");
  EXPECT_FALSE(asker.is_forwarded) << "the agent would ask itself";
}

TEST(NameAsker, questions_leave_the_host_only_where_the_container_may) {
  EXPECT_TRUE(asker_with("192.0.2.53", {"back"}).is_forwarded);
  EXPECT_FALSE(asker_with("192.0.2.53", {"closed"}).is_forwarded);
  EXPECT_FALSE(asker_with("10.79.0.1", {"closed"}).has_hosts_servers);
}

TEST(NameAsker, a_server_on_loopback_cannot_be_redirected) {
  EXPECT_TRUE(asker_with("127.0.0.53", {"back"}).misses_other_hosts);
}

TEST(NameAsker, a_server_without_a_route_to_it_cannot_be_redirected) {
  EXPECT_TRUE(asker_with("10.77.0.1", {"closed"}).misses_other_hosts);
  EXPECT_FALSE(asker_with("10.79.0.1", {"closed"}).misses_other_hosts);
  EXPECT_FALSE(asker_with("10.77.0.1", {"back"}).misses_other_hosts);
}

}  // namespace
}  // namespace dockherd::agent
