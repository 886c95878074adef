#include "programs/net/mesh_routes.hpp"

#include <gmock/gmock.h>

#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::net {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// Three other hosts. "a" and "b" can be called; "home" only calls out.
class MeshRoutesTest : public testing::Test {
 protected:
  static IpAddress address(const char* text) { return boost::asio::ip::make_address(text); }

  /// Makes the changes as `wg set` does, and returns them.
  std::string route(const std::set<IpAddress>& silent = {}) {
    const MeshRoutes routes = route_mesh(mesh, peers, now, silent);
    watched = routes.watched;
    std::string key;
    for (auto word = routes.changes.begin(); word != routes.changes.end(); ++word) {
      if (*word == "peer") peers[key = word[1]];
      if (*word == "remove") peers.erase(key);
      if (*word == "endpoint") peers[key].endpoint = word[1];
      if (*word != "allowed-ips") continue;
      peers[key].allowed.clear();
      for (const std::string_view subnet : split_at(word[1], ","))
        peers[key].allowed.emplace(subnet);
    }
    return join(routes.changes, " ");
  }
  void shake_hands(const std::vector<std::string>& keys) {
    for (const std::string& key : keys) peers[key].handshake = now;
  }
  std::string way_home() const {
    for (const auto& [key, peer] : peers) {
      if (peer.allowed.contains("248.0.0.3/32")) return key;
    }
    return "none";
  }

  const IpAddress a = address("248.0.0.1"), b = address("248.0.0.2"), home = address("248.0.0.3");
  SetMesh mesh{
      7401,
      "own",
      address("248.0.0.9"),
      {{a, {"a"}, address("203.0.113.1")}, {b, {"b"}, address("2001:db8::2")}, {home, {"home"}}}};
  TunnelPeers peers;
  std::vector<IpAddress> watched;
  std::int64_t now = 1'800'000'000;
};

TEST_F(MeshRoutesTest, all_hosts_are_tried_directly_at_first_and_a_repeat_changes_nothing) {
  EXPECT_EQ(route(),
            "peer a endpoint 203.0.113.1:7401 persistent-keepalive 25 allowed-ips 248.0.0.1/32 "
            "peer b endpoint [2001:db8::2]:7401 persistent-keepalive 25 allowed-ips 248.0.0.2/32 "
            "peer home persistent-keepalive 25 allowed-ips 248.0.0.3/32");
  EXPECT_EQ(route(), "");
  shake_hands({"a", "b", "home"});
  EXPECT_EQ(route(), "");
  EXPECT_THAT(watched, IsEmpty());
}

TEST_F(MeshRoutesTest, a_host_without_a_session_is_reached_by_the_first_with_one) {
  route();
  shake_hands({"a", "b"});
  route();
  EXPECT_EQ(way_home(), "a");
  EXPECT_THAT(watched, ElementsAre(home, a, b));
  shake_hands({"home"});
  route();
  EXPECT_EQ(way_home(), "home");
  now += 180;
  shake_hands({"b"});
  route();
  EXPECT_EQ(way_home(), "b");
}

TEST_F(MeshRoutesTest, a_silent_relay_is_left_and_one_that_works_is_kept) {
  shake_hands({"a", "b"});
  route();
  route({a});
  EXPECT_EQ(way_home(), "b");
  EXPECT_EQ(route(), "") << "although the first is back";
}

TEST_F(MeshRoutesTest, relays_take_turns_by_the_clock_while_a_host_is_silent) {
  shake_hands({"a", "b"});
  std::vector<std::string> ways;
  for (int turn = 0; turn < 3; ++turn, now += 4) {
    route({home});
    ways.push_back(way_home());
  }
  EXPECT_THAT(ways, ElementsAre("a", "b", "a"));
}

TEST_F(MeshRoutesTest, the_address_that_a_host_calls_from_stays_as_long_as_it_works) {
  route();
  shake_hands({"a", "b", "home"});
  peers["a"].endpoint = "198.51.100.7:40000";
  EXPECT_EQ(route(), "");
  now += 180;
  route();
  EXPECT_EQ(peers["a"].endpoint, "203.0.113.1:7401");
}

TEST_F(MeshRoutesTest, of_two_keys_the_one_that_was_used_last_counts) {
  mesh.hosts[2].keys = {"home", "home-new"};
  shake_hands({"home"});
  route();
  EXPECT_EQ(peers["home"].allowed.count("248.0.0.3/32"), 1u);
  ++now;
  shake_hands({"home-new"});
  route();
  EXPECT_EQ(way_home(), "home-new");
  mesh.hosts[2].keys = {"home-new"};
  EXPECT_EQ(route(), "peer home remove");
}

TEST(TunnelPeers, are_read_from_the_dump_of_wg) {
  const TunnelPeers peers = read_tunnel_peers(
      "private=\tpublic=\t7401\toff\n"
      "a=\t(none)\t203.0.113.1:7401\t248.0.0.1/32,248.0.0.3/32\t1800000000\t92\t180\t25\n"
      "b=\t(none)\t(none)\t(none)\t0\t0\t0\toff\n");
  ASSERT_EQ(peers.size(), 2u);
  EXPECT_EQ(peers.at("a=").endpoint, "203.0.113.1:7401");
  EXPECT_EQ(peers.at("a=").handshake, 1'800'000'000);
  EXPECT_THAT(peers.at("a=").allowed, ElementsAre("248.0.0.1/32", "248.0.0.3/32"));
  EXPECT_EQ(peers.at("b=").endpoint, "");
  EXPECT_THAT(peers.at("b=").allowed, IsEmpty());
}

}  // namespace
}  // namespace dockherd::net
