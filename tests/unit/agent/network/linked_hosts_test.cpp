#include "agent/network/linked_hosts.hpp"

#include <gmock/gmock.h>

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class LinkedHostsTest : public testing::Test {
 protected:
  void put(const NodeId& node, const std::string& hostname, const std::string& address,
           const std::string& key = "") {
    NodeStatus status;
    status.hostname = hostname;
    status.link_address = address;
    status.link_key = key;
    status.daemon_up = true;
    nodes.put(node, status);
  }
  void lose(const NodeId& node) { nodes.remove(node, "silent", now); }

  /// Those that are gone for good.
  std::vector<NodeId> update() { return hosts.update(nodes, self, now); }
  /// "h2 10.0.0.2" for each.
  std::vector<std::string> linked() const {
    std::vector<std::string> all;
    for (const auto& [node, host] : hosts.all()) all.push_back(text_of(host));
    return all;
  }
  std::vector<std::string> gone() const {
    std::vector<std::string> all;
    for (const LinkedHost& host : hosts.gone()) all.push_back(text_of(host));
    return all;
  }

  const NodeId self{{1}}, second{{2}}, third{{3}}, fourth{{4}};
  NodeTable nodes;
  LinkedHosts hosts;
  TimePoint now{};

 private:
  static std::string text_of(const LinkedHost& host) {
    return host.hostname + " " + host.address.to_string();
  }
};

TEST_F(LinkedHostsTest, are_all_others_that_can_be_reached) {
  put(self, "h1", "10.0.0.1");
  put(second, "h2", "10.0.0.2", "key");
  put(third, "h3", "");
  put(fourth, "h4", "10.0.0.4");
  EXPECT_THAT(update(), IsEmpty());
  EXPECT_THAT(linked(), ElementsAre("h2 10.0.0.2", "h4 10.0.0.4"));
  EXPECT_EQ(hosts.all().at(second).key, "key");
  EXPECT_THAT(gone(), IsEmpty());
}

TEST_F(LinkedHostsTest, stay_for_an_hour_when_their_agents_are_away) {
  put(second, "h2", "10.0.0.2");
  update();
  lose(second);
  EXPECT_THAT(update(), IsEmpty());
  now += LinkedHosts::kept_for;
  EXPECT_THAT(update(), IsEmpty());
  EXPECT_THAT(linked(), ElementsAre("h2 10.0.0.2"));
  now += std::chrono::seconds(1);
  EXPECT_THAT(update(), ElementsAre(second));
  EXPECT_THAT(linked(), IsEmpty());
  EXPECT_THAT(gone(), ElementsAre("h2 10.0.0.2"));
  EXPECT_THAT(update(), IsEmpty()) << "that is said once";
}

TEST_F(LinkedHostsTest, have_another_hour_each_time_they_go) {
  put(second, "h2", "10.0.0.2");
  update();
  lose(second);
  update();
  now += std::chrono::minutes(50);
  put(second, "h2", "10.0.0.2");
  update();
  EXPECT_FALSE(hosts.all().at(second).away_since);
  lose(second);
  now += std::chrono::minutes(50);
  update();
  now += std::chrono::minutes(50);
  EXPECT_THAT(update(), IsEmpty());
  EXPECT_THAT(linked(), ElementsAre("h2 10.0.0.2"));
}

TEST_F(LinkedHostsTest, whose_agents_have_started_again_are_the_same_hosts) {
  put(second, "h2", "10.0.0.2");
  put(third, "h3", "10.0.0.3");
  update();
  lose(second);
  put(fourth, "h2", "10.0.0.22");
  EXPECT_THAT(update(), ElementsAre(second));
  EXPECT_THAT(linked(), ElementsAre("h3 10.0.0.3", "h2 10.0.0.22"));
  EXPECT_THAT(gone(), ElementsAre("h2 10.0.0.2"));
}

TEST_F(LinkedHostsTest, stay_until_their_new_agents_have_had_time_to_tell_their_containers) {
  put(second, "h2", "10.0.0.2");
  update();
  put(fourth, "h2", "10.0.0.2");
  nodes.find(fourth)->daemon_up = false;
  update();
  now += std::chrono::minutes(1);
  EXPECT_THAT(update(), IsEmpty());
  nodes.find(fourth)->daemon_up = true;
  EXPECT_THAT(update(), IsEmpty());
  EXPECT_TRUE(hosts.is_handing_over());
  now += LinkedHosts::handed_over_in;
  EXPECT_THAT(update(), ElementsAre(second));
  EXPECT_THAT(linked(), ElementsAre("h2 10.0.0.2"));
}

TEST_F(LinkedHostsTest, that_have_moved_are_gone_from_where_they_were) {
  put(second, "h2", "10.0.0.2", "key");
  update();
  put(second, "h2", "10.0.0.9", "key");
  EXPECT_THAT(update(), IsEmpty()) << "the host itself is not gone";
  put(second, "h2", "10.0.0.9", "new key");
  EXPECT_THAT(update(), IsEmpty());
  EXPECT_THAT(linked(), ElementsAre("h2 10.0.0.9"));
  EXPECT_THAT(gone(), ElementsAre("h2 10.0.0.2", "h2 10.0.0.9"));
  EXPECT_EQ(hosts.gone().back().key, "key");
}

TEST_F(LinkedHostsTest, that_are_gone_are_forgotten_when_there_are_many) {
  for (int i = 0; i < 1000; ++i) {
    put(second, "h2", "10.0." + std::to_string(i / 250) + "." + std::to_string(i % 250 + 1));
    update();
  }
  EXPECT_EQ(hosts.gone().size(), 256u);
  EXPECT_EQ(gone().back(), "h2 10.0.3.249") << "the latest are kept";
}

}  // namespace
}  // namespace dockherd::agent
