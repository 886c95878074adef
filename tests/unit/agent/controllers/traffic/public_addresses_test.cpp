#include "agent/controllers/traffic/public_addresses.hpp"

#include <gmock/gmock.h>

#include "agent/controllers/traffic/hook_turn.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

class PublicAddressesTest : public testing::Test {
 protected:
  NodeStatus& add(std::uint8_t number, const std::string& address) {
    NodeStatus status;
    status.hostname = "h" + std::to_string(number);
    status.version = "1";
    status.host_address = status.link_address = address;
    nodes.put(NodeId({number}), status);
    return *nodes.find(NodeId({number}));
  }
  std::set<std::string> after(Duration time) {
    addresses.update(nodes, listed, [](const std::string&) { return 3s; }, now += time);
    return addresses.list();
  }

  NodeTable nodes;
  config::TunnelHosts listed;
  PublicAddresses addresses;
  TimePoint now{1h};
};

TEST_F(PublicAddressesTest, private_addresses_count_only_if_all_are_or_if_configured) {
  NodeStatus& home = add(1, "10.0.0.1");
  EXPECT_THAT(after(1s), ElementsAre("10.0.0.1"));
  add(2, "203.0.113.2");
  EXPECT_THAT(after(1s), ElementsAre("203.0.113.2"));
  home.public_addresses = {"10.9.9.9", "2001:db8::1", "--no-address"};
  EXPECT_THAT(after(1s), ElementsAre("10.9.9.9", "2001:db8::1", "203.0.113.2"));
}

TEST_F(PublicAddressesTest, a_restart_keeps_a_host_in_and_a_boot_keeps_it_out) {
  add(1, "10.0.0.1");
  for (const auto absence : {2s, 4s}) {
    after(1s);
    nodes.remove(NodeId({1}), "it was silent", now);
    after(absence);
    add(1, "10.0.0.1").availability = Availability::undecided;
    EXPECT_EQ(after(10s).empty(), absence > 3s);
    EXPECT_TRUE(addresses.is_complete());
  }
  add(2, "10.0.0.2").availability = Availability::undecided;
  after(1s);
  EXPECT_FALSE(addresses.is_complete());
}

TEST_F(PublicAddressesTest, private_addresses_do_not_replace_a_public_host_that_was_never_seen) {
  add(1, "10.0.0.1");
  listed = {{"h1", ""}, {"h2", "203.0.113.2"}};
  EXPECT_THAT(after(1s), testing::IsEmpty());
  listed["h2"] = "10.0.0.2";
  EXPECT_THAT(after(1s), ElementsAre("10.0.0.1"));
}

TEST_F(PublicAddressesTest, the_first_host_with_the_program_publishes_them_on_the_larger_side) {
  NodeStatus& own = add(2, "10.0.0.2");
  EXPECT_FALSE(has_hook_turn(own, nodes, {}, false));
  own.has_address_hook = true;
  EXPECT_TRUE(has_hook_turn(own, nodes, {}, false));
  EXPECT_TRUE(has_hook_turn(own, nodes, {"h3"}, true));
  EXPECT_FALSE(has_hook_turn(own, nodes, {"h3"}, false));
  EXPECT_FALSE(has_hook_turn(own, nodes, {"h1"}, true));
  EXPECT_FALSE(has_hook_turn(own, nodes, {"h3", "h4"}, true));
  NodeStatus& first = add(1, "10.0.0.1");
  EXPECT_TRUE(has_hook_turn(own, nodes, {"h3"}, true));
  first.has_address_hook = true;
  EXPECT_FALSE(has_hook_turn(own, nodes, {"h3"}, true));
}

}  // namespace
}  // namespace dockherd::agent
