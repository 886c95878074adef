#include "cli/hosts/join_plan.hpp"

#include <gmock/gmock.h>

namespace dockherd::cli {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class JoinPlanTest : public testing::Test {
 protected:
  void SetUp() override {
    herd.key = "0123abcd";
    herd.nodes = {{{"hostname", "web1"}, {"address", "10.0.0.1:8080"}, {"serves_ports", true}}};
  }
  /// A bare server, of which the script tells `more`.
  static Newcomer server(const std::string& more = "") {
    return {read_facts("system Debian\narchitecture amd64\nhostname web2\naddress "
                       "203.0.113.2\nhttp_port 8081\n" +
                       more),
            "ssh://root@web2", "203.0.113.2"};
  }
  std::string refusal_of(const Newcomer& host) const {
    const auto steps = plan_join(herd, host);
    return steps ? "" : steps.error().message;
  }

  HerdFacts herd;
  const std::string joined =
      "docker yes\npackage 0.3.0\nsocket yes\nkey 0123abcd /etc/dockherd/herd.key\nfirewall "
      "ufw\nopened yes\n";
};

TEST_F(JoinPlanTest, a_bare_server_gets_everything_but_a_members_own_settings) {
  herd.conf["offer"] = {{"cpus", 2}};
  const auto steps = plan_join(herd, server("firewall ufw\n"));
  ASSERT_TRUE(steps);
  EXPECT_TRUE(steps->installs_docker && steps->installs_package && steps->gets_files &&
              !steps->is_listed);
  const json conf = json::parse(steps->conf);
  EXPECT_EQ(conf["http"], "0.0.0.0:8081");
  EXPECT_EQ(conf["hostname"], "web2");
  EXPECT_FALSE(conf.contains("offer"));
  EXPECT_THAT(steps->firewall, testing::IsSupersetOf({"ufw allow 7401/udp", "ufw allow 8081/tcp"}));
  EXPECT_THAT(steps->firewall, testing::Not(Contains("ufw allow 7400/tcp")));
}

TEST_F(JoinPlanTest, a_herd_on_a_lan_without_users_stays_as_it_is) {
  herd.in_tunnel = false;
  herd.conf.erase("users");
  const auto steps = plan_join(herd, server("firewall ufw\n"));
  EXPECT_EQ(json::parse(steps->conf)["http"], "127.0.0.1:8081");
  EXPECT_THAT(steps->firewall, Contains("ufw allow 7400/tcp"));
  EXPECT_THAT(steps->firewall, testing::Not(Contains("ufw allow 8081/tcp")));
}

TEST_F(JoinPlanTest, a_member_needs_nothing_whoever_asks) {
  herd.hosts["web2"] = {{"address", "198.51.100.2"}, {"ssh", "ssh://ann@other-name"}};
  Newcomer host = server(joined);
  EXPECT_TRUE(plan_join(herd, host)->changes_nothing(host.facts));
  host.has_given_address = true;
  EXPECT_FALSE(plan_join(herd, host)->is_listed);
}

TEST_F(JoinPlanTest, a_refusal_says_what_to_do) {
  EXPECT_THAT(refusal_of(server("records yes\n")), HasSubstr("docker volume rm"));
  EXPECT_THAT(refusal_of(server("key ffffffff /etc/dockherd/herd.key\n")),
              HasSubstr("another herd"));
  EXPECT_THAT(refusal_of(server("snap yes\n")), HasSubstr("snap"));
  EXPECT_THAT(refusal_of(server("conf {\"hostname\": \"web1\"}\n")),
              HasSubstr("another host web1: choose another name"));
  EXPECT_THAT(refusal_of({read_facts("system Fedora\n"), "ssh://f", ""}),
              HasSubstr("has Fedora; the tarball"));
  herd.hosts["web2"] = {{"ssh", "ssh://root@web2"}};
  EXPECT_EQ(refusal_of(server()), "") << "it was set up anew";
}

TEST_F(JoinPlanTest, a_host_behind_a_providers_nat_is_called_as_ssh_called_it) {
  HostFacts facts = server().facts;
  EXPECT_EQ(address_for(facts, "100.64.0.7"), "203.0.113.2");
  facts.address = "172.31.0.5";
  EXPECT_EQ(address_for(facts, "198.51.100.7"), "198.51.100.7");
  EXPECT_EQ(address_for(facts, "127.0.0.1"), "172.31.0.5");
}

TEST_F(JoinPlanTest, ports_that_become_public_are_named) {
  herd.containers =
      json::parse(R"([{"Id": ")" + std::string(64, 'a') +
                  R"(", "Names": ["/db"], "State": "running", "dockerInstance": "web1",
      "Ports": [{"IP": "0.0.0.0", "PublicPort": 5432, "PrivatePort": 5432, "Type": "tcp"}]}])");
  EXPECT_THAT(newly_public(herd, {server()}),
              ElementsAre("5432/tcp of db on web1, at 203.0.113.2"));
  EXPECT_THAT(newly_public(herd, {server(joined)}), IsEmpty());
  Newcomer home = server(
      "container nas||0.0.0.0:445->445/tcp, [::]:445->445/tcp, 127.0.0.1:81->80/tcp, 82/tcp\n"
      "container own|private|0.0.0.0:83->80/tcp\n");
  home.address = "192.168.1.5";
  EXPECT_THAT(newly_public(herd, {home}), IsEmpty());
  herd.nodes[0]["address"] = "203.0.113.1:8080";
  EXPECT_THAT(newly_public(herd, {home}), ElementsAre("445/tcp of nas on web2, at 203.0.113.1"));
  home.has_private_ports = true;
  EXPECT_THAT(newly_public(herd, {home}), IsEmpty());
}

}  // namespace
}  // namespace dockherd::cli
