#include "agent/runtime/later_networks.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

json on_networks(json endpoints) {
  return json{{"HostConfig", {{"NetworkMode", "app"}}},
              {"NetworkingConfig", {{"EndpointsConfig", std::move(endpoints)}}}};
}

TEST(LaterNetworks, a_container_is_made_on_the_one_of_its_mode) {
  json body = on_networks({{"app", {{"Aliases", {"a"}}}}, {"back", {{"Aliases", {"b"}}}}});
  const LaterNetworks later = take_later_networks(body);
  ASSERT_EQ(later.size(), 1u);
  EXPECT_EQ(later[0].first, "back");
  EXPECT_EQ(later[0].second["Aliases"][0], "b");
  EXPECT_EQ(body, on_networks({{"app", {{"Aliases", {"a"}}}}}));
  EXPECT_TRUE(take_later_networks(body).empty());
}

TEST(LaterNetworks, the_mac_address_of_a_network_is_written_where_old_daemons_look) {
  json body = on_networks({{"app", {{"MacAddress", "02:42:ac:11:00:99"}}}});
  EXPECT_TRUE(move_mac_address(body));
  EXPECT_EQ(body["MacAddress"], "02:42:ac:11:00:99");
  EXPECT_FALSE(move_mac_address(body)) << "it has one";
  for (json none : {json::object(), on_networks(json::object()), on_networks({{"app", nullptr}}),
                    on_networks({{"app", {{"MacAddress", ""}}}})}) {
    const json before = none;
    EXPECT_FALSE(move_mac_address(none)) << before;
    EXPECT_EQ(none, before);
  }
}

}  // namespace
}  // namespace dockherd::agent
