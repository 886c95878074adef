#include "engine_api/networks/network_span.hpp"

#include <gmock/gmock.h>

#include "base/network_names.hpp"
#include "tests/unit/engine_api/answers.hpp"
#include "tests/unit/engine_api/networks/subnet.hpp"

namespace dockherd::engine_api {
namespace {

using testing::HasSubstr;
using testing::MatchesRegex;

const std::vector<std::string> span_hosts{"h1", "h2", "h3"};

NetworkSpan small_span() {
  NetworkSpan span;
  span.vni = 0x80001f;
  span.pools = json::array({{{"Subnet", "10.77.0.0/24"}, {"Gateway", "10.77.0.1"}}});
  span.gateway_host = "h1";
  span.ranges = {{"h1", subnet("10.77.0.128/26")}, {"h2", subnet("10.77.0.192/26")}};
  return span;
}

/// The body of POST /networks/create with these pools.
json body_with(json pools) {
  return {{"Name", "shop"}, {"IPAM", {{"Config", std::move(pools)}}}};
}

NetworkSpan planned(const json& body, const std::vector<Subnet>& taken = {}) {
  const auto span = plan_span(body, span_hosts, taken);
  EXPECT_TRUE(span) << body;
  return span ? *span : NetworkSpan();
}

void check_ranges_in(const NetworkSpan& span, const Subnet& within) {
  EXPECT_EQ(span.ranges.size(), span_hosts.size());
  for (const auto& [host, range] : span.ranges) {
    EXPECT_TRUE(range.is_subnet_of(within)) << range;
    for (const auto& [other, others] : span.ranges) {
      EXPECT_EQ(overlap(range, others), host == other) << range << " and " << others;
    }
  }
}

TEST(NetworkSpan, reads_the_same_from_its_label) {
  const NetworkSpan span = small_span();
  EXPECT_EQ(decode_span(encode_span(span)), span);
  const json labels{{"a", "b"}, {std::string(span_label), encode_span(span)}};
  EXPECT_EQ(span_in(dump_json(labels)), span);
}

TEST(NetworkSpan, is_nothing_when_the_label_is_not_understood) {
  const auto changed = [](const char* member, const json& value) {
    json label = parsed(encode_span(small_span()));
    label[member] = value;
    return dump_json(label);
  };
  ASSERT_TRUE(decode_span(changed("vni", 1)));
  ASSERT_TRUE(decode_span(changed("new", "from a later version")));
  for (const std::string& wrong :
       {std::string(), std::string("x"), std::string("[]"), std::string("{}"), changed("vni", 0),
        changed("vni", 0x1000000), changed("vni", "1"), changed("pools", nullptr),
        changed("pools", json::object()), changed("gateway_host", 1), changed("ranges", nullptr),
        changed("ranges", json::array()), changed("ranges", {{"h1", 1}}),
        changed("ranges", {{"h1", "fd00::/96"}})}) {
    EXPECT_FALSE(decode_span(wrong)) << wrong;
  }
  for (const char* labels : {"", "null", "{}", R"({"dockherd.span":7})", R"({"a":"b"})"}) {
    EXPECT_FALSE(span_in(labels)) << labels;
  }
}

TEST(WhyNoSpan, plain_bridges_may_lead_to_all_hosts) {
  for (const char* body :
       {R"({"Name":"shop"})", R"({"Driver":"bridge","IPAM":{"Driver":"default","Config":[]}})",
        R"({"Driver":"default","EnableIPv4":true,"Labels":{"dockherd.scope":"herd"}})",
        R"({"Options":{"com.docker.network.driver.mtu":"1400"},"ConfigFrom":{"Network":""}})",
        R"({"IPAM":{"Config":[{"Subnet":"10.1.0.0/16"},{"Subnet":"fd00::/64"}]}})"}) {
    EXPECT_EQ(why_no_span(parsed(body)), "") << body;
  }
}

TEST(WhyNoSpan, names_what_keeps_a_network_on_each_host) {
  const struct {
    const char* body;
    const char* reason;
  } cases[] = {
      {R"({"Driver":"macvlan"})", "it is not a bridge network"},
      {R"({"Labels":{"dockherd.scope":"host"}})", "its label says so"},
      {R"({"Options":{"com.docker.network.bridge.name":"shop0"}})", "its bridge has a custom name"},
      {R"({"EnableIPv4":false,"EnableIPv6":true})", "it has no IPv4 addresses"},
      {R"({"ConfigOnly":true})", "it is made from another network's settings"},
      {R"({"Ingress":true})", "it is made from another network's settings"},
      {R"({"ConfigFrom":{"Network":"base"}})", "it is made from another network's settings"},
      {R"({"IPAM":{"Driver":"dhcp"}})", "it has a custom IPAM driver"},
      {R"({"IPAM":{"Config":[{"Subnet":"10.1.0.0/16"},{"Subnet":"10.2.0.0/16"}]}})",
       "it has several IPv4 subnets"},
      {R"({"IPAM":{"Config":[{"Subnet":"fd00::/80"}]}})", "its IPv6 subnet is smaller than /64"},
      {R"({"IPAM":{"Config":[{"Subnet":"fd00:x::/64"}]}})", "its IPv6 subnet is smaller than /64"},
  };
  for (const auto& one : cases) EXPECT_EQ(why_no_span(parsed(one.body)), one.reason) << one.body;
}

TEST(PlanSpan, a_network_without_a_subnet_gets_a_free_one) {
  const NetworkSpan span = planned({{"Name", "shop"}}, {subnet("10.0.0.0/9")});
  ASSERT_EQ(span.pools.size(), 1u);
  const Subnet chosen = subnet(span.pools[0]["Subnet"].get<std::string>());
  EXPECT_FALSE(overlap(chosen, subnet("10.0.0.0/9")));
  check_ranges_in(span, chosen);
  EXPECT_EQ(span.gateway_host, "h1");
  EXPECT_EQ(span.pools[0]["Gateway"], body_on_host({}, span, "h1")["IPAM"]["Config"][0]["Gateway"])
      << "clients are shown the one that the first host has";
  const auto none = plan_span({{"Name", "shop"}}, span_hosts, {subnet("0.0.0.0/0")});
  EXPECT_THAT(none.error().message, HasSubstr("all private subnets are in use"));
}

TEST(PlanSpan, a_subnet_that_was_asked_for_stays) {
  const json pools = json::array({{{"Subnet", "10.1.0.0/24"}}});
  ASSERT_TRUE(names_subnet(body_with(pools)));
  const NetworkSpan span = planned(body_with(pools), {subnet("10.0.0.0/8")});
  EXPECT_EQ(span.pools, pools);
  check_ranges_in(span, subnet("10.1.0.0/24"));
}

TEST(PlanSpan, hosts_stay_within_the_range_that_was_asked_for) {
  const json pools = json::array({{{"Subnet", "10.1.0.0/16"}, {"IPRange", "10.1.4.0/22"}}});
  const NetworkSpan span = planned(body_with(pools));
  EXPECT_EQ(span.pools, pools);
  check_ranges_in(span, subnet("10.1.4.0/22"));
}

TEST(PlanSpan, addresses_that_were_given_out_are_in_no_hosts_range) {
  const json pools = json::array(
      {{{"Subnet", "10.1.0.0/24"},
        {"Gateway", "10.1.0.254"},
        {"AuxiliaryAddresses", {{"printer", "10.1.0.130"}, {"router", "10.1.0.200"}}}}});
  const NetworkSpan span = planned(body_with(pools));
  check_ranges_in(span, subnet("10.1.0.0/24"));
  for (const auto& [host, range] : span.ranges) {
    for (const char* address : {"10.1.0.254/32", "10.1.0.130/32", "10.1.0.200/32"}) {
      EXPECT_FALSE(overlap(range, subnet(address))) << range << " has " << address;
    }
  }
}

TEST(PlanSpan, a_network_with_ipv6_gets_a_subnet_for_that_too) {
  const NetworkSpan span = planned({{"Name", "shop"}, {"EnableIPv6", true}});
  ASSERT_EQ(span.pools.size(), 2u);
  EXPECT_THAT(span.pools[1]["Subnet"].get<std::string>(),
              MatchesRegex("fd[0-9a-f]+:[0-9a-f]+:[0-9a-f]+:[0-9a-f]+::/64"));
  json asked = body_with(json::array({{{"Subnet", "fd00:1::/64"}}}));
  asked["EnableIPv6"] = true;
  EXPECT_FALSE(names_subnet(asked));
  const NetworkSpan own = planned(asked);
  ASSERT_EQ(own.pools.size(), 2u);
  EXPECT_EQ(own.pools[1], json({{"Subnet", "fd00:1::/64"}}));
}

TEST(PlanSpan, a_subnet_without_room_for_all_hosts_is_refused) {
  const auto small =
      plan_span(body_with(json::array({{{"Subnet", "10.1.0.0/29"}}})), span_hosts, {});
  EXPECT_EQ(small.error().message, "10.1.0.0/29 is too small for 3 hosts");
  const auto wrong = plan_span(body_with(json::array({{{"Subnet", "10.1"}}})), span_hosts, {});
  EXPECT_EQ(wrong.error().message, "the network's subnet is not understood");
}

TEST(AddRanges, hosts_that_join_later_take_nothing_from_the_others) {
  NetworkSpan span = planned(body_with(json::array({{{"Subnet", "10.1.0.0/16"}}})));
  const auto before = span.ranges;
  ASSERT_TRUE(add_ranges(span, {"h2", "h4", "h5"}, 5));
  EXPECT_EQ(span.ranges.size(), 5u);
  for (const auto& [host, range] : before) EXPECT_EQ(span.ranges[host], range) << host;
  for (const char* host : {"h4", "h5"}) {
    for (const auto& [other, range] : span.ranges) {
      EXPECT_EQ(overlap(span.ranges[host], range), host == other) << host << " and " << other;
    }
  }
}

TEST(AddRanges, fails_when_the_subnet_is_full) {
  NetworkSpan span = small_span();
  span.ranges["h3"] = subnet("10.77.0.0/25");
  EXPECT_EQ(add_ranges(span, {"h4"}, 4).error().message, "10.77.0.0/24 is too small for 4 hosts");
  EXPECT_TRUE(add_ranges(span, {"h1", "h2", "h3"}, 3)) << "they have theirs";
}

TEST(BodyOnHost, tells_each_daemon_its_part_of_the_addresses) {
  const NetworkSpan span = small_span();
  const json first = body_on_host({{"Name", "shop"}}, span, "h1");
  EXPECT_EQ(first["IPAM"]["Config"],
            parsed(R"([{"Subnet":"10.77.0.0/24","IPRange":"10.77.0.128/26","Gateway":"10.77.0.1",
                        "AuxiliaryAddresses":{"dockherd-first":"10.77.0.128"}}])"));
  const json second = body_on_host({{"Name", "shop"}}, span, "h2");
  EXPECT_EQ(second["IPAM"]["Config"],
            parsed(R"([{"Subnet":"10.77.0.0/24","IPRange":"10.77.0.192/26","Gateway":"10.77.0.193",
                        "AuxiliaryAddresses":{"dockherd-first":"10.77.0.192"}}])"));
  for (const json& body : {first, second}) {
    EXPECT_EQ(body["Name"], "shop");
    EXPECT_EQ(span_in(dump_json(body["Labels"])), span);
  }
}

TEST(BodyOnHost, keeps_what_else_was_asked_for) {
  json body = parsed(R"({"Name":"shop","Internal":true,"Labels":{"a":"b"},
      "IPAM":{"Driver":"default","Options":{"x":"y"},"Config":[{"Subnet":"0.0.0.0/0"}]}})");
  NetworkSpan span = small_span();
  span.pools[0]["AuxiliaryAddresses"] = {{"printer", "10.77.0.9"}};
  const json changed = body_on_host(body, span, "h2");
  EXPECT_EQ(changed["IPAM"]["Config"][0]["AuxiliaryAddresses"],
            json({{"printer", "10.77.0.9"}, {"dockherd-first", "10.77.0.192"}}));
  EXPECT_EQ(changed["Labels"]["a"], "b");
  body["IPAM"]["Config"] = changed["IPAM"]["Config"];
  body["Labels"] = changed["Labels"];
  EXPECT_EQ(changed, body);
  const json bare = body_on_host(parsed(R"({"Labels":null,"IPAM":null})"), span, "h2");
  EXPECT_EQ(bare["IPAM"]["Config"], changed["IPAM"]["Config"]);
  EXPECT_EQ(span_in(dump_json(bare["Labels"])), span);
}

TEST(BodyOnHost, gives_each_host_ipv6_addresses_of_its_own) {
  NetworkSpan span = small_span();
  span.pools.push_back({{"Subnet", "fd00:1::/64"}, {"Gateway", "fd00:1::9"}});
  EXPECT_EQ(body_on_host({}, span, "h1")["IPAM"]["Config"][1],
            parsed(R"({"Subnet":"fd00:1::/64","IPRange":"fd00:1::a4d:80:0:0/96",
                       "Gateway":"fd00:1::9"})"));
  EXPECT_EQ(body_on_host({}, span, "h2")["IPAM"]["Config"][1],
            parsed(R"({"Subnet":"fd00:1::/64","IPRange":"fd00:1::a4d:c0:0:0/96",
                       "Gateway":"fd00:1::a4d:c0:0:1"})"));
}

TEST(AsAsked, a_network_looks_as_if_one_daemon_had_it) {
  json network = body_on_host({{"Name", "shop"}, {"Labels", {{"a", "b"}}}}, small_span(), "h2");
  network["IPAM"]["Driver"] = "default";
  const json shown = parsed(as_asked(dump_json(network)));
  EXPECT_EQ(shown, parsed(R"({"Name":"shop","Labels":{"a":"b"},"IPAM":{"Driver":"default",
                              "Config":[{"Subnet":"10.77.0.0/24","Gateway":"10.77.0.1"}]}})"));
}

TEST(AsAsked, a_network_that_ends_at_its_host_stays_as_it_was_written) {
  for (const char* network :
       {R"({"Name":"shop", "Labels":{"a":"b"},"IPAM":{"Config":[{"Subnet":"10.1.0.0/16"}]}})",
        R"({"Name":"shop","Labels":null})", R"({"Labels":{"dockherd.span":"x"}, "IPAM":{}})",
        R"({"Labels":{"a":"dockherd.span"}})", "[]", ""}) {
    EXPECT_EQ(as_asked(network), network);
  }
}

}  // namespace
}  // namespace dockherd::engine_api
