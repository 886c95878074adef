// What the host's own files say: resolv.conf and /proc/net/route.
#include <gmock/gmock.h>

#include "agent/network/own_networks.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(Resolvers, are_the_name_servers_that_containers_reach) {
  const Resolvers resolvers = read_resolvers(
      "# nameserver 1.1.1.1\n"
      "nameserver 127.0.0.53\n"
      "search example.com\n"
      "options edns0\n"
      "\n"
      "nameserver\t192.168.1.1 \n"
      "  nameserver 2001:db8::1\n"
      "nameserver ::1\n"
      "nameserver\n"
      "nameserver one.example.com\n"
      "nameserver 9.9.9.9");
  EXPECT_THAT(resolvers.reachable, ElementsAre("192.168.1.1", "2001:db8::1", "9.9.9.9"));
  EXPECT_THAT(resolvers.loopback, ElementsAre("127.0.0.53", "::1"));
  EXPECT_THAT(resolvers.defaults.options, ElementsAre("edns0"));
  EXPECT_THAT(resolvers.defaults.search, ElementsAre("example.com"));
  EXPECT_THAT(read_resolvers("domain old\nsearch a b # c").defaults.search, ElementsAre("a", "b"));
  EXPECT_THAT(read_resolvers("").reachable, IsEmpty());
}

TEST(Routes, are_the_subnets_that_docker_does_not_have) {
  const std::string headings =
      "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n";
  const auto subnets = read_routes(headings +
                                   "eth0\t00000000\t0101A8C0\t0003\t0\t0\t100\t00000000\t0\t0\t0\n"
                                   "eth0\t0001A8C0\t00000000\t0001\t0\t0\t100\t00FFFFFF\t0\t0\t0\n"
                                   "tun0\t0000080A\t0101A8C0\t0003\t0\t0\t0\t0000F8FF\t0\t0\t0\n"
                                   "docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0\n"
                                   "br-0123456789ab\t00004D0A\t00000000\t0001\t0\t0\t0\t0000FFFF\t0"
                                   "\t0\t0\n"
                                   "eth1\t0700000A\t00000000\t0005\t0\t0\t0\tFFFFFFFF\t0\t0\t0\n"
                                   "eth2\tnonsense\n"
                                   "\n");
  EXPECT_THAT(subnets, ElementsAre("192.168.1.0/24", "10.8.0.0/13", "10.0.0.7/32"));
  EXPECT_THAT(read_routes(headings), IsEmpty());
  EXPECT_THAT(read_routes(""), IsEmpty());
}

}  // namespace
}  // namespace dockherd::agent
