// How agents notice that one of them has missed something: by sums of what a host has.
#include <gmock/gmock.h>

#include <algorithm>
#include <random>

#include "agent/network/network_directory.hpp"
#include "tests/unit/agent/network/endpoints.hpp"

namespace dockherd::agent {
namespace {

const NodeId summed_node({1});

std::vector<Endpoint> summed_endpoints() {
  return {endpoint_of('a', shop_vni, "10.77.0.2", {"shop-web-1", "web"}),
          endpoint_of('b', shop_vni, "10.77.0.3", {"shop-web-2", "web"}),
          endpoint_of('c', back_vni, "10.78.0.2", {"db"}),
          endpoint_of('a', back_vni, "10.78.0.3", {"web"})};
}

std::string sum_after(const NetworksNotice& notice) {
  NetworkDirectory directory;
  directory.apply(summed_node, notice);
  return directory.sum(summed_node);
}

TEST(NetworkSum, is_that_of_all_that_was_told) {
  NetworkDirectory directory, other;
  directory.apply(summed_node, notice_with(summed_endpoints()));
  other.apply(summed_node, notice_with({endpoint_of('e', back_vni, "10.78.0.9", {"old"})}));
  EXPECT_NE(other.sum(summed_node), directory.sum(summed_node));
  const NetworksNotice all = directory.snapshot(summed_node);
  EXPECT_THAT(all.endpoints, testing::UnorderedElementsAreArray(summed_endpoints()));
  EXPECT_EQ(all.sum, directory.sum(summed_node));
  other.apply(summed_node, all);
  EXPECT_EQ(other.snapshot(summed_node), all);
}

TEST(NetworkSum, is_the_same_in_whatever_order_things_came) {
  std::vector<Endpoint> endpoints = summed_endpoints();
  std::mt19937_64 random(1);
  for (int i = 0; i < 20; ++i) {
    NetworkDirectory directory;
    std::shuffle(endpoints.begin(), endpoints.end(), random);
    for (const Endpoint& endpoint : endpoints) {
      NetworksNotice change;
      change.endpoints = {endpoint_of('e', back_vni, "10.78.0.9", {"passes"}), endpoint};
      directory.apply(summed_node, change);
      change = {};
      change.left = {{std::string(64, 'e'), back_vni}};
      directory.apply(summed_node, change);
    }
    NetworksNotice change = notice_with({});
    std::shuffle(change.networks.begin(), change.networks.end(), random);
    directory.apply(summed_node, change);
    EXPECT_EQ(directory.sum(summed_node), sum_after(notice_with(summed_endpoints())));
  }
}

TEST(NetworkSum, differs_when_anything_does) {
  const Endpoint web = summed_endpoints().front();
  std::vector<Endpoint> changed(6, web);
  changed[0].container.back() = 'b';
  changed[1].vni = back_vni;
  changed[2].names.pop_back();
  changed[3].address = "10.77.0.3";
  changed[4].address6 = "fd00::2";
  changed[5].is_unhealthy = true;
  std::vector<NetworksNotice> notices{{}, notice_with({}), notice_with({web})};
  for (const Endpoint& each : changed) notices.push_back(notice_with({each}));
  notices.push_back(notice_with(summed_endpoints()));
  notices.push_back(notice_with({web}));
  notices.back().networks[0].name = "store";
  notices.push_back(notice_with({web}));
  notices.back().networks[0].gateway = "10.77.0.1";
  std::set<std::string> sums;
  for (const NetworksNotice& notice : notices) {
    EXPECT_TRUE(sums.insert(sum_after(notice)).second) << encode_networks(notice);
  }
}

}  // namespace
}  // namespace dockherd::agent
