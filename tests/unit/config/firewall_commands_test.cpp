#include "config/hosts/firewall_commands.hpp"

#include <gmock/gmock.h>

namespace dockherd::config {
namespace {

using testing::ElementsAre;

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
}  // namespace dockherd::config
