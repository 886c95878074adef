#include "agent/network/own_networks.hpp"

#include <gmock/gmock.h>

#include "base/network_names.hpp"
#include "engine_api/networks/network_span.hpp"

namespace dockherd::agent {
namespace {

using testing::IsEmpty;

const std::string shop_id = "0123456789ab" + std::string(52, '0');

/// As the daemon lists a herd-wide network.
json linked_entry(const std::string& name, std::uint32_t vni) {
  engine_api::NetworkSpan span;
  span.vni = vni;
  json network{{"Name", name}, {"Id", shop_id}};
  network["Labels"][std::string(span_label)] = encode_span(span);
  network["IPAM"]["Config"] = json::array(
      {{{"Subnet", "fd00::/64"}, {"Gateway", "fd00::1"}},
       {{"Subnet", "10.77.0.0/16"}, {"IPRange", "10.77.128.0/22"}, {"Gateway", "10.77.128.1"}}});
  return network;
}

std::vector<OwnNetwork> networks_of(const std::vector<json>& list) {
  const auto networks = read_own_networks(dump_json(json(list)) + "\n");
  EXPECT_TRUE(networks);
  return networks ? *networks : std::vector<OwnNetwork>();
}

TEST(OwnNetworks, are_those_that_lead_to_other_hosts) {
  const json local{{"Name", "bridge"}, {"Id", shop_id}, {"Labels", json::object()}};
  const auto networks = networks_of({local, linked_entry("shop", 0x80001f)});
  ASSERT_EQ(networks.size(), 1u);
  EXPECT_EQ(networks[0].id, shop_id);
  EXPECT_EQ(networks[0].name, "shop");
  EXPECT_EQ(networks[0].vni, 0x80001fu);
  EXPECT_EQ(networks[0].gateway, "10.77.128.1");
  EXPECT_EQ(networks[0].bridge(), "br-0123456789ab");
}

TEST(OwnNetworks, need_an_id_and_a_gateway) {
  json nameless = linked_entry("shop", 0x80001f), closed = nameless, bare = nameless;
  nameless["Id"] = "0123";
  closed["IPAM"]["Config"].erase(1);
  bare["IPAM"] = nullptr;
  EXPECT_THAT(networks_of({nameless, closed, bare, json(7), json::object()}), IsEmpty());
  EXPECT_THAT(*read_own_networks("null\n"), IsEmpty());
  for (const char* wrong : {"", "{}", "[", R"({"message":"no"})"}) {
    EXPECT_EQ(read_own_networks(wrong).error().code, errc::daemon_lost) << wrong;
  }
}

/// A container in the networks shop and back, as the daemon lists it.
json running_entry() {
  return {{"Id", "c1"},
          {"Names", {"/web"}},
          {"State", "running"},
          {"Status", "Up 5 minutes (healthy)"},
          {"NetworkSettings",
           {{"Networks",
             {{"shop", {{"EndpointID", "e1"}, {"IPAddress", "10.77.128.2"}}},
              {"back", {{"EndpointID", "e2"}, {"IPAddress", "10.78.128.2"}}}}}}}};
}

std::string signature_of(const json& entry) {
  OwnNetwork shop;
  shop.name = "shop";
  return endpoint_signature(dump_json(entry), {shop});
}

TEST(EndpointSignature, is_the_same_as_long_as_nothing_changes_for_others) {
  json later = running_entry();
  later["Status"] = "Up 3 hours (healthy)";
  later["Labels"] = {{"a", "b"}};
  EXPECT_EQ(signature_of(later), signature_of(running_entry()));
  later["NetworkSettings"]["Networks"].erase("back");
  EXPECT_NE(signature_of(later), signature_of(running_entry())) << "it may have been its way out";
}

TEST(EndpointSignature, differs_when_an_address_a_name_or_the_health_does) {
  std::vector<json> changed(5, running_entry());
  json& endpoint = changed[0]["NetworkSettings"]["Networks"]["shop"];
  endpoint["IPAddress"] = "10.77.128.3";
  changed[1]["NetworkSettings"]["Networks"]["shop"]["EndpointID"] = "e3";
  changed[2]["NetworkSettings"]["Networks"]["shop"]["GlobalIPv6Address"] = "fd00::2";
  changed[3]["Names"] = {"/www"};
  changed[4]["Status"] = "Up 5 minutes (unhealthy)";
  for (const json& each : changed) {
    EXPECT_NE(signature_of(each), signature_of(running_entry())) << each;
    EXPECT_NE(signature_of(each), "") << each;
  }
}

TEST(EndpointSignature, is_empty_for_containers_that_nobody_reaches) {
  json stopped = running_entry(), elsewhere = running_entry(), bare = running_entry();
  stopped["State"] = "exited";
  elsewhere["NetworkSettings"]["Networks"].erase("shop");
  bare["NetworkSettings"] = nullptr;
  for (const json& entry : {stopped, elsewhere, bare, json(), json::array()}) {
    EXPECT_EQ(signature_of(entry), "") << entry;
  }
  EXPECT_EQ(endpoint_signature(dump_json(running_entry()), {}), "");
}

}  // namespace
}  // namespace dockherd::agent
