#include "engine_api/networks/overlay_networks.hpp"

#include <gtest/gtest.h>

namespace dockherd::engine_api {
namespace {

TEST(OverlayNetworks, are_bridges_at_the_daemons_and_are_shown_as_they_were_asked_for) {
  const json bridge = overlay_as_bridge(json::parse(
      R"({"Name":"a","Driver":"overlay","Options":{"encrypted":""},"Labels":{"k":"v"}})"));
  EXPECT_EQ(bridge["Driver"], "bridge");
  EXPECT_TRUE(bridge["Options"].empty());
  const json shown = json::parse(shown_as_overlay(bridge.dump()));
  EXPECT_EQ(
      shown,
      json::parse(
          R"({"Name":"a","Driver":"overlay","Scope":"swarm","Options":{},"Labels":{"k":"v"}})"));

  const json plain =
      json::parse(R"({"Name":"dockherd.overlay","Driver":"bridge","Scope":"local"})");
  EXPECT_EQ(overlay_as_bridge(plain), plain);
  EXPECT_EQ(shown_as_overlay(plain.dump()), plain.dump());

  Query query{{"filters", R"({"scope":["swarm"],"name":["a"]})"}};
  const json kinds = take_kind_filters(query);
  EXPECT_EQ(query.front().second, R"({"name":{"a":true}})");
  EXPECT_EQ(json::parse(with_kinds(json::array({plain, shown}).dump(), kinds)),
            json::array({shown}));
}

}  // namespace
}  // namespace dockherd::engine_api
