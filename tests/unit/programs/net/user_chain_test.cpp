#include "programs/net/user_chain.hpp"

#include <gmock/gmock.h>

namespace dockherd::net {
namespace {

using testing::HasSubstr;
using testing::Not;

GuardPorts guarded_database() {
  return {7480, 7490, {{false, 15432, boost::asio::ip::make_address("10.77.0.5"), 5432}}};
}

std::string copy_of(const std::string& rules) {
  return copy_user_chain(
      "*filter\n:INPUT ACCEPT [0:0]\n:DOCKER-USER - [0:0]\n:office - [0:0]\n" + rules + "COMMIT\n",
      guarded_database());
}

TEST(UserChain, is_not_copied_when_it_decides_nothing) {
  EXPECT_EQ(copy_of(""), "");
  EXPECT_EQ(copy_of("-A DOCKER-USER -j RETURN\n-A INPUT -j DROP\n"), "");
  EXPECT_EQ(copy_user_chain("*filter\nCOMMIT\n", guarded_database()), "");
  EXPECT_EQ(copy_user_chain(":DOCKER-USER -\n-A DOCKER-USER -j DROP\n", GuardPorts{7480, 7490, {}}),
            "");
}

TEST(UserChain, is_copied_with_the_chains_that_it_leads_to) {
  EXPECT_EQ(copy_of("-A DOCKER-USER -i eth0 -j office\n"
                    "-A DOCKER-USER -p tcp -m tcp --dport 5432 -j REJECT --reject-with tcp-reset\n"
                    "-A office -s 192.0.2.0/24 -j ACCEPT\n"
                    "-A office -g office\n"),
            "*mangle\n:DOCKHERD-PORTS - [0:0]\n:DOCKHERD-USER-0 - [0:0]\n:DOCKHERD-USER-1 - [0:0]\n"
            "-A DOCKHERD-PORTS ! -i lo -p tcp -m conntrack --ctstate NEW --ctreplsrcport 7480:7483 "
            "-j DOCKHERD-USER-0\n"
            "-A DOCKHERD-PORTS ! -i lo -p udp -m conntrack --ctstate NEW --ctreplsrcport 7480:7490 "
            "-j DOCKHERD-USER-0\n"
            "-A DOCKHERD-USER-0 -i eth0 -j DOCKHERD-USER-1\n"
            "-A DOCKHERD-USER-0 -p tcp -m tcp --dport 5432 -j DROP\n"
            "-A DOCKHERD-USER-1 -s 192.0.2.0/24 -j ACCEPT\n"
            "-A DOCKHERD-USER-1 -g DOCKHERD-USER-1\n"
            "COMMIT\n");
}

TEST(UserChain, takes_packets_as_going_to_a_bridge_of_dockers) {
  for (const std::string way : {"-o docker0", "-o br-+", "! -o eth0"})
    EXPECT_THAT(copy_of("-A DOCKER-USER " + way + " -j DROP\n"),
                HasSubstr("-A DOCKHERD-USER-0 -j DROP\n"))
        << way;
  for (const std::string way : {"-o eth0", "! -o docker0"})
    EXPECT_EQ(copy_of("-A DOCKER-USER " + way + " -j DROP\n"), "") << way;
}

TEST(UserChain, leaves_comments_as_they_are) {
  const std::string rule = R"( -m comment --comment "not -o eth0 \" -j office" -j DROP)";
  EXPECT_THAT(copy_of("-A DOCKER-USER" + rule + "\n"),
              HasSubstr("-A DOCKHERD-USER-0" + rule + "\n"));
}

TEST(UserChain, sees_the_containers_address_and_port) {
  const std::string chains = disguising_chains(guarded_database());
  EXPECT_THAT(chains,
              HasSubstr("tcp ip daddr set ct original proto-dst map { 15432 : 10.77.0.5 }"));
  EXPECT_THAT(chains, HasSubstr("tcp dport set ct original proto-dst map { 15432 : 5432 }"));
  EXPECT_THAT(chains, Not(HasSubstr("udp ip daddr set"))) << "nft takes no empty map";
}

}  // namespace
}  // namespace dockherd::net
