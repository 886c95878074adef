#include "programs/net/firewall_report.hpp"

#include <gmock/gmock.h>

namespace dockherd::net {
namespace {

std::string listed_counter(const std::string& name, int packets) {
  return "\tcounter " + name + " {\n\t\tpackets " + std::to_string(packets) + " bytes 600\n\t}\n";
}

std::string listed_chain(const std::string& table, const std::string& chain,
                         const std::string& hook) {
  return "table " + table + " {\n\tchain " + chain + " {\n\t\ttype filter hook " + hook +
         " priority filter; policy drop;\n\t}\n}\n";
}

TEST(FirewallReport, has_what_was_counted_before_the_filters_and_not_after) {
  EXPECT_THAT(dropped_in("table inet dockherd_counts {\n" + listed_counter("names_before", 7) +
                         listed_counter("inside_before", 4) + listed_counter("ports_before", 2) +
                         listed_counter("names_after", 2) + listed_counter("inside_after", 4) +
                         listed_counter("ports_after", 3) + "}\n"),
              testing::ElementsAre("names=5"));
}

TEST(FirewallReport, does_not_take_the_users_chain_for_dockers_rules) {
  EXPECT_TRUE(has_dockers_rules("table ip nat {\n\tchain DOCKER {\n\t}\n}\n"));
  EXPECT_TRUE(has_dockers_rules(listed_chain("ip docker-bridges", "filter-FORWARD", "forward")));
  EXPECT_FALSE(has_dockers_rules("table ip filter {\n\tchain DOCKER-USER {\n\t}\n}\n"));
}

TEST(FirewallReport, names_the_program_by_its_chains) {
  const std::string usual = listed_chain("ip filter", "INPUT", "input") +
                            listed_chain("inet dockherd_counts", "input_before", "input");
  EXPECT_EQ(firewall_in(usual), "iptables");
  EXPECT_EQ(firewall_in(usual + "table ip filter {\n\tchain ufw-user-input {\n\t}\n}\n"), "ufw");
  EXPECT_EQ(firewall_in(usual + listed_chain("inet firewalld", "filter_INPUT", "input")),
            "firewalld");
  const std::string own = usual + listed_chain("inet wall", "incoming", "input");
  EXPECT_EQ(firewall_in(own), "nftables:inet:wall:incoming:");
  EXPECT_EQ(firewall_in(own + listed_chain("inet wall", "through", "forward")),
            "nftables:inet:wall:incoming:through");
}

}  // namespace
}  // namespace dockherd::net
