#include "cli/health/exposure_diagnosis.hpp"

#include <gmock/gmock.h>

#include "cli/health/firewall_commands.hpp"

namespace dockherd::cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class ExposureTest : public testing::Test {
 protected:
  /// What doctor says of a database at home that is published on `address`.
  std::string said_of(const std::string& address, const json& labels = json::object()) const {
    const json port{{"IP", address}, {"PublicPort", 15432}, {"PrivatePort", 5432}, {"Type", "tcp"}};
    const json database{{"Id", std::string(64, 'a')}, {"Names", {"/db"}},
                        {"State", "running"},         {"Labels", labels},
                        {"dockerInstance", "home"},   {"Ports", json::array({port})}};
    const Findings found = check_exposure(nodes, json::array({database}));
    return found.empty() ? "" : found[0].text;
  }
  void drop(const std::string& kind) {
    nodes[1]["firewall"] = {
        {"program", "ufw"}, {"drops", {kind}}, {"network_port", 7411}, {"entry_port", 7480}};
  }

  json nodes = {{{"hostname", "home"}, {"address", "192.168.1.5:8080"}, {"serves_ports", true}},
                {{"hostname", "web1"}, {"address", "203.0.113.1:8080"}, {"serves_ports", true}}};
};

TEST_F(ExposureTest, a_database_at_home_is_public_by_another_host) {
  EXPECT_EQ(said_of("0.0.0.0"),
            "db on home has the port of PostgreSQL on a public address: 15432/tcp at 203.0.113.1");
  EXPECT_EQ(said_of("127.0.0.1"), "");
  EXPECT_EQ(said_of("0.0.0.0", {{"dockherd.expose", "private"}}), "");
  nodes[0]["expose"] = "private";
  EXPECT_EQ(said_of("0.0.0.0"), "");
}

TEST_F(ExposureTest, the_label_helps_neither_on_a_public_host_nor_with_an_older_agent) {
  nodes[0].erase("serves_ports");
  EXPECT_THAT(said_of("0.0.0.0", {{"dockherd.expose", "private"}}), HasSubstr("at 203.0.113.1"));
  nodes[0] = {{"hostname", "home"}, {"address", "198.51.100.7:8080"}, {"serves_ports", true}};
  EXPECT_THAT(said_of("0.0.0.0", {{"dockherd.expose", "private"}}),
              testing::EndsWith("at 198.51.100.7"));
}

TEST_F(ExposureTest, what_a_firewall_drops_between_hosts_counts_only_when_hosts_miss_each_other) {
  drop("tunnel");
  EXPECT_THAT(check_firewalls(nodes), IsEmpty());
  nodes[0]["networks_do_not_reach"] = {"web1"};
  const Findings found = check_firewalls(nodes);
  ASSERT_EQ(found.size(), 1u);
  EXPECT_EQ(found[0].verdict, Verdict::problem);
  EXPECT_THAT(found[0].commands, ElementsAre("ufw allow 7411/udp"));
}

TEST_F(ExposureTest, ufw_needs_ipv6_where_the_tunnel_has_that_inside) {
  drop("inside");
  EXPECT_EQ(check_firewalls(nodes).at(0).advice,
            "Let it in there, with IPV6=yes in /etc/default/ufw:");
  nodes[1]["tunnel"] = true;
  EXPECT_EQ(check_firewalls(nodes).at(0).advice, "Let it in there:");
}

TEST_F(ExposureTest, closed_published_ports_may_be_meant) {
  drop("ports");
  EXPECT_EQ(check_firewalls(nodes).at(0).verdict, Verdict::warning);
}

TEST(FirewallCommands, are_those_of_the_hosts_program) {
  const auto by = [](const char* program) {
    return firewall_commands({program, {"tunnel", "inside", "relay"}});
  };
  EXPECT_THAT(by("ufw"), ElementsAre("ufw allow 7401/udp", "ufw allow in on dockherd0",
                                     "ufw route allow in on dockherd0 out on dockherd0"));
  EXPECT_THAT(by("firewalld"),
              ElementsAre("firewall-cmd --permanent --add-port=7401/udp",
                          "firewall-cmd --permanent --zone=trusted --add-interface=dockherd0",
                          "firewall-cmd --reload"));
  EXPECT_THAT(by("iptables"),
              ElementsAre("iptables -I INPUT -p udp --dport 7401 -j ACCEPT",
                          "iptables -I INPUT -i dockherd0 -j ACCEPT",
                          "iptables -I FORWARD -o dockherd0 -i dockherd0 -j ACCEPT"));
  EXPECT_THAT(by("nftables:inet:wall:incoming:"),
              ElementsAre("nft 'insert rule inet wall incoming udp dport 7401 accept'",
                          R"(nft 'insert rule inet wall incoming iifname "dockherd0" accept')"));
}

}  // namespace
}  // namespace dockherd::cli
