#include "engine_api/networks/known_networks.hpp"

#include <gmock/gmock.h>

#include "base/network_names.hpp"
#include "tests/unit/engine_api/answers.hpp"
#include "tests/unit/engine_api/networks/subnet.hpp"

namespace dockherd::engine_api {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::Ge;
using testing::IsEmpty;
using testing::Le;

/// As a daemon lists a network of that subnet.
json listed_network(const std::string& name, const std::string& subnet) {
  return {{"Name", name},
          {"Labels", json::object()},
          {"IPAM", {{"Config", json::array({{{"Subnet", subnet}}})}}}};
}

/// The same for one that leads to other hosts.
json listed_span(const std::string& name, std::uint32_t vni,
                 const std::map<std::string, Subnet>& ranges) {
  NetworkSpan span;
  span.vni = vni;
  span.ranges = ranges;
  json network = listed_network(name, "10.77.0.0/16");
  network["Labels"][std::string(span_label)] = encode_span(span);
  return network;
}

HostAnswer networks_of(const std::string& host, const std::vector<json>& networks) {
  return {host, 200, dump_json(json(networks)) + "\n"};
}

KnownNetworks known_of(const std::vector<HostAnswer>& lists,
                       const std::vector<HerdNode>& hosts = {}) {
  return read_networks(lists, "shop", hosts);
}

TEST(KnownNetworks, names_the_hosts_that_have_the_network) {
  const KnownNetworks known =
      known_of({networks_of("h1", {listed_network("shop", "10.1.0.0/16")}),
                networks_of("h2", {listed_network("Shop", "10.1.0.0/16")}),
                networks_of("h3", {listed_network("shop", "10.2.0.0/16")})});
  EXPECT_THAT(known.holders, ElementsAre("h1", "h3"));
  EXPECT_FALSE(known.span) << "it ends at each host";
}

TEST(KnownNetworks, puts_together_what_each_host_knows_of_the_ranges) {
  const Subnet first = subnet("10.77.128.0/22"), second = subnet("10.77.132.0/22"),
               third = subnet("10.77.136.0/22");
  const KnownNetworks known = known_of(
      {networks_of("h1", {listed_span("shop", 0x800001, {{"h1", first}, {"h2", second}})}),
       networks_of("h2", {listed_span("other", 0x800002, {{"h9", first}})}),
       networks_of("h3", {listed_span("shop", 0x800001, {{"h1", first}, {"h3", third}})})});
  ASSERT_TRUE(known.span);
  EXPECT_EQ(known.span->vni, 0x800001u);
  EXPECT_EQ(known.span->ranges,
            (std::map<std::string, Subnet>{{"h1", first}, {"h2", second}, {"h3", third}}));
  EXPECT_THAT(known.vnis, ElementsAre(0x800001u, 0x800002u));
}

TEST(KnownNetworks, have_the_subnets_of_all_networks_and_of_all_hosts) {
  std::vector<HerdNode> hosts(2);
  hosts[0].subnets = {"192.168.1.0/24", "no subnet"};
  hosts[1].subnets = {"172.30.0.0/16"};
  json both = listed_network("both", "fd00::/64");
  both["IPAM"]["Config"].push_back({{"Subnet", "10.2.0.0/16"}});
  const KnownNetworks known =
      known_of({networks_of("h1", {both, listed_network("x", "10.1.0.0/16")})}, hosts);
  EXPECT_THAT(known.subnets, ElementsAre(subnet("192.168.1.0/24"), subnet("172.30.0.0/16"),
                                         subnet("10.2.0.0/16"), subnet("10.1.0.0/16")));
}

TEST(KnownNetworks, leave_out_answers_that_are_not_understood) {
  const KnownNetworks known = known_of({{"h1", 500, R"([{"Name":"shop"}])"},
                                        {"h2", 200, R"({"Name":"shop"})"},
                                        {"h3", 200, ""},
                                        {"h4", 200, R"([7,{"Name":7},{"IPAM":{"Config":[7]}}])"},
                                        {"h5", 200, R"([{"Name":"shop","IPAM":null}])"}});
  EXPECT_THAT(known.holders, ElementsAre("h5"));
  EXPECT_THAT(known.subnets, IsEmpty());
}

TEST(ChooseVni, gives_each_network_one_that_swarm_mode_does_not_use) {
  std::set<std::uint32_t> taken;
  for (int i = 0; i < 1000; ++i) {
    const std::uint32_t vni = choose_vni("shop", 1, taken);
    EXPECT_THAT(vni, AllOf(Ge(0x800000u), Le(0xffffffu)));
    EXPECT_TRUE(taken.insert(vni).second);
  }
  EXPECT_NE(choose_vni("shop", 1, {}), choose_vni("shop", 2, {})) << "made anew, it is another";
  EXPECT_NE(choose_vni("shop", 1, {}), choose_vni("back", 1, {}));
}

}  // namespace
}  // namespace dockherd::engine_api
