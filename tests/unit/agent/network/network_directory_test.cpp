#include "agent/network/network_directory.hpp"

#include <gmock/gmock.h>

#include "tests/unit/agent/network/endpoints.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

/// h1 has a web and a database, h2 another web; the proxy there is in both networks.
class NetworkDirectoryTest : public testing::Test {
 protected:
  NetworkDirectoryTest() {
    directory.apply(h1, notice_with({web1, db}));
    directory.apply(h2, notice_with({web2, proxy_in_shop, proxy_in_back}));
  }

  /// The addresses of that name, as a container in the shop's network sees them.
  std::vector<std::string> addresses(std::string_view name, std::string_view asker = "10.77.0.2") {
    return addresses_in(shop_vni, name, asker);
  }
  std::vector<std::string> addresses_in(std::uint32_t vni, std::string_view name,
                                        std::string_view asker) {
    std::vector<std::string> found;
    for (const Endpoint& endpoint : directory.named(name, vni, asker)) {
      found.push_back(endpoint.address);
    }
    return found;
  }

  const NodeId h1{{1}}, h2{{2}};
  const Endpoint web1 = endpoint_of('a', shop_vni, "10.77.0.2", {"shop-web-1", "web"});
  const Endpoint web2 = endpoint_of('b', shop_vni, "10.77.1.2", {"shop-web-2", "web"});
  const Endpoint db = endpoint_of('c', back_vni, "10.78.0.2", {"db"});
  const Endpoint proxy_in_shop = endpoint_of('d', shop_vni, "10.77.1.3", {"proxy"});
  const Endpoint proxy_in_back = endpoint_of('d', back_vni, "10.78.1.3", {"proxy", "gate"});
  NetworkDirectory directory;
};

TEST_F(NetworkDirectoryTest, a_name_has_the_addresses_of_all_hosts) {
  EXPECT_THAT(addresses("web"), UnorderedElementsAre("10.77.0.2", "10.77.1.2"));
  EXPECT_THAT(addresses("shop-web-2"), ElementsAre("10.77.1.2"));
  EXPECT_THAT(addresses("WEB"), UnorderedElementsAre("10.77.0.2", "10.77.1.2"));
  EXPECT_THAT(addresses("we"), IsEmpty());
  EXPECT_THAT(addresses(""), IsEmpty());
}

TEST_F(NetworkDirectoryTest, names_in_capitals_are_found_too) {
  directory.apply(h1, notice_with({endpoint_of('e', shop_vni, "10.77.0.9", {"Cache"})}));
  for (const char* name : {"Cache", "cache", "CACHE", "Cache.Shop"}) {
    EXPECT_THAT(addresses(name), ElementsAre("10.77.0.9")) << name;
  }
}

TEST_F(NetworkDirectoryTest, a_name_may_have_its_network_behind_it) {
  EXPECT_THAT(addresses("web.shop"), UnorderedElementsAre("10.77.0.2", "10.77.1.2"));
  EXPECT_THAT(addresses("web.back"), IsEmpty());
  EXPECT_THAT(addresses("web.shop.shop"), IsEmpty());
  EXPECT_THAT(addresses(".shop"), IsEmpty());
  EXPECT_THAT(addresses("shop"), IsEmpty());
  EXPECT_THAT(addresses("proxy.back", "10.77.1.3"), ElementsAre("10.78.1.3"));
}

TEST_F(NetworkDirectoryTest, a_container_finds_names_in_all_of_its_networks) {
  EXPECT_THAT(addresses("db"), IsEmpty()) << "the web is in the shop only";
  EXPECT_THAT(addresses("db", "10.77.1.3"), ElementsAre("10.78.0.2"));
  EXPECT_THAT(addresses_in(back_vni, "web", "10.78.1.3"),
              UnorderedElementsAre("10.77.0.2", "10.77.1.2"));
  EXPECT_THAT(addresses("proxy", "10.77.1.3"), ElementsAre("10.77.1.3")) << "one network only";
  EXPECT_THAT(addresses("db", "10.77.9.9"), IsEmpty()) << "nobody that is known";
  EXPECT_THAT(addresses("web", "10.77.9.9"), UnorderedElementsAre("10.77.0.2", "10.77.1.2"));
}

TEST_F(NetworkDirectoryTest, an_address_has_a_name_with_its_network) {
  EXPECT_EQ(directory.name_at("10.77.1.2", shop_vni, "10.77.0.2"), "shop-web-2.shop");
  EXPECT_EQ(directory.name_at("10.78.0.2", shop_vni, "10.77.0.2"), "") << "in another network";
  EXPECT_EQ(directory.name_at("10.78.0.2", shop_vni, "10.77.1.3"), "db.back");
  EXPECT_EQ(directory.name_at("10.77.7.7", shop_vni, "10.77.0.2"), "");
}

TEST_F(NetworkDirectoryTest, unhealthy_containers_are_left_out_while_there_are_others) {
  Endpoint sick1 = web1, sick2 = web2;
  sick1.is_unhealthy = sick2.is_unhealthy = true;
  NetworksNotice change;
  change.endpoints = {sick1};
  directory.apply(h1, change);
  EXPECT_THAT(addresses("web"), ElementsAre("10.77.1.2"));
  EXPECT_THAT(addresses("shop-web-1"), ElementsAre("10.77.0.2"));
  change.endpoints = {sick2};
  directory.apply(h2, change);
  EXPECT_THAT(addresses("web"), UnorderedElementsAre("10.77.0.2", "10.77.1.2"));
}

TEST_F(NetworkDirectoryTest, containers_of_a_node_that_is_away_count_like_unhealthy_ones) {
  directory.set_away(h1);
  EXPECT_THAT(addresses("web"), ElementsAre("10.77.1.2"));
  EXPECT_THAT(addresses("shop-web-1"), ElementsAre("10.77.0.2")) << "it may run";
  directory.set_away(h2);
  EXPECT_THAT(addresses("web"), UnorderedElementsAre("10.77.0.2", "10.77.1.2"));
  directory.apply(h1, NetworksNotice());
  EXPECT_THAT(addresses("web"), ElementsAre("10.77.0.2")) << "it is back";
  directory.set_away(NodeId({9}));
  EXPECT_THAT(directory.hosts_of(shop_vni), ElementsAre(h1, h2));
}

TEST_F(NetworkDirectoryTest, what_has_left_is_not_found) {
  NetworksNotice change;
  change.left = {{web2.container, shop_vni}, {proxy_in_back.container, back_vni}};
  directory.apply(h2, change);
  EXPECT_THAT(addresses("web"), ElementsAre("10.77.0.2"));
  EXPECT_THAT(addresses("db", "10.77.1.3"), IsEmpty()) << "the proxy has left that network";
  EXPECT_THAT(addresses("proxy"), ElementsAre("10.77.1.3"));
  EXPECT_EQ(directory.name_at("10.77.1.2", shop_vni, "10.77.0.2"), "");
  directory.remove_node(h2);
  EXPECT_THAT(addresses("proxy"), IsEmpty());
  EXPECT_THAT(directory.hosts_of(shop_vni), ElementsAre(h1));
  EXPECT_EQ(directory.sum(h2), NetworkDirectory().sum(h2));
}

TEST_F(NetworkDirectoryTest, a_container_that_has_changed_has_only_its_new_names) {
  NetworksNotice change;
  change.endpoints = {endpoint_of('a', shop_vni, "10.77.0.7", {"shop-web-1", "www"})};
  directory.apply(h1, change);
  EXPECT_THAT(addresses("www"), ElementsAre("10.77.0.7"));
  EXPECT_THAT(addresses("web"), ElementsAre("10.77.1.2"));
  EXPECT_EQ(directory.name_at("10.77.0.2", shop_vni, "10.77.1.2"), "");
}

TEST_F(NetworkDirectoryTest, knows_which_hosts_have_a_network) {
  NetworksNotice change;
  change.gone = {back_vni};
  directory.apply(h1, change);
  EXPECT_THAT(directory.hosts_of(back_vni), ElementsAre(h2));
  directory.apply(h2, change);
  EXPECT_THAT(directory.hosts_of(back_vni), IsEmpty());
  EXPECT_THAT(directory.hosts_of(shop_vni), ElementsAre(h1, h2));
}

TEST_F(NetworkDirectoryTest, knows_who_has_an_address) {
  EXPECT_EQ(directory.at_address("10.78.0.2", back_vni), db);
  EXPECT_FALSE(directory.at_address("10.78.0.2", shop_vni));
}

TEST_F(NetworkDirectoryTest, knows_the_addresses_of_hosts_whose_agents_are_there) {
  NetworksNotice change;
  change.networks = {{shop_vni, "shop", "10.77.1.1"}};
  directory.apply(h2, change);
  EXPECT_EQ(directory.gateways_of(shop_vni),
            (std::map<NodeId, std::string>{{h1, ""}, {h2, "10.77.1.1"}}));
  directory.set_away(h1);
  EXPECT_EQ(directory.gateways_of(shop_vni), (std::map<NodeId, std::string>{{h2, "10.77.1.1"}}));
}

TEST_F(NetworkDirectoryTest, tells_of_addresses_that_two_hosts_have_given) {
  EXPECT_THAT(directory.doubled_addresses(), IsEmpty());
  NetworksNotice change;
  change.endpoints = {endpoint_of('e', shop_vni, "10.77.0.2", {"late"}),
                      endpoint_of('f', shop_vni, "10.78.0.2", {"elsewhere"})};
  directory.apply(h2, change);
  EXPECT_THAT(directory.doubled_addresses(), ElementsAre("10.77.0.2 in shop"));
  directory.remove_node(h1);
  EXPECT_THAT(directory.doubled_addresses(), IsEmpty());
}

TEST_F(NetworkDirectoryTest, an_address_is_shared_while_two_containers_have_it) {
  EXPECT_THAT(directory.shared_addresses_in(shop_vni), IsEmpty());
  directory.apply(h2, notice_with({web2, endpoint_of('e', shop_vni, "10.77.0.2", {"twin"})}));
  EXPECT_EQ(directory.shared_addresses_in(shop_vni).size(), 2u);
  EXPECT_THAT(directory.shared_addresses_in(back_vni), IsEmpty());
  directory.remove_node(h1);
  EXPECT_THAT(directory.shared_addresses_in(shop_vni), IsEmpty());
}

}  // namespace
}  // namespace dockherd::agent
