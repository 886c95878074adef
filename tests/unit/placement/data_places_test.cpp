#include "placement/data_places.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::placement {

namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// Three hosts that all have the volume rows, whose home is h2.
class PlacesOfData : public testing::Test {
 protected:
  PlacesOfData() {
    for (const char* name : {"h1", "h2", "h3"}) {
      HostFacts& host = hosts.emplace_back();
      host.id = host.name = name;
      host.volumes["rows"].home = {"h2", "1"};
    }
  }

  static CreateRules rules_with(const std::string& mount, const std::string& rule) {
    json body{{"Env", json::array({rule})},
              {"HostConfig", {{"Binds", json::array({mount + ":/d"})}}}};
    return read_create_rules(body).value();
  }

  void put_data_on(std::size_t place) {
    for (std::size_t i = 0; i < hosts.size(); ++i) hosts[i].volumes["rows"].has_data = i == place;
  }

  std::vector<HostFacts> hosts;
};

TEST_F(PlacesOfData, come_before_a_soft_rule_unless_the_volume_is_empty) {
  const CreateRules rules = rules_with("rows", "constraint:node==~h1");
  EXPECT_THAT(volumes_in_doubt(rules, hosts, filter_hosts(rules, hosts)), ElementsAre("rows"));
  put_data_on(1);
  EXPECT_THAT(filter_hosts(rules, hosts).fitting, ElementsAre(1));
  put_data_on(hosts.size());
  EXPECT_THAT(filter_hosts(rules, hosts).fitting, ElementsAre(0));
  EXPECT_THAT(data_warnings(rules, hosts, "h1"), IsEmpty());
}

TEST_F(PlacesOfData, yield_to_a_hard_rule_with_a_warning) {
  const CreateRules rules = rules_with("rows", "constraint:node!=h3");
  put_data_on(2);
  EXPECT_THAT(filter_hosts(rules, hosts).fitting, ElementsAre(0, 1));
  EXPECT_THAT(data_warnings(rules, hosts, "h1"),
              ElementsAre("volume rows is on h3: on h1 the container does not get its contents"));
}

TEST_F(PlacesOfData, are_named_when_no_home_says_which_of_them_counts) {
  const CreateRules rules = rules_with("rows", "A=1");
  put_data_on(1);
  hosts[2].volumes["rows"].has_data = true;
  EXPECT_THAT(data_warnings(rules, hosts, "h2"), IsEmpty());
  for (HostFacts& host : hosts) host.volumes["rows"].home = {};
  const std::string& chosen = hosts[filter_hosts(rules, hosts).fitting.front()].name;
  EXPECT_THAT(data_warnings(rules, hosts, chosen),
              testing::Contains(testing::HasSubstr("rows has data on h2, h3")));
}

TEST_F(PlacesOfData, are_those_of_the_newest_volume_with_data_when_none_has_a_home) {
  const CreateRules rules = rules_with("rows", "A=1");
  for (std::size_t newest = 0; newest < hosts.size(); ++newest) {
    for (HostFacts& host : hosts) {
      host.volumes["rows"].home = {};
      host.volumes["rows"].has_data = true;
    }
    const std::size_t older = (newest + 1) % hosts.size();
    hosts[older].volumes["rows"].home.chosen_when = "1";
    hosts[newest].volumes["rows"].home.chosen_when = "2";
    EXPECT_THAT(filter_hosts(rules, hosts).fitting, ElementsAre(newest));
    put_data_on(older);
    EXPECT_THAT(filter_hosts(rules, hosts).fitting, ElementsAre(older));
  }
}

TEST_F(PlacesOfData, are_those_of_a_volume_that_was_created_after_the_home_was_chosen) {
  const CreateRules rules = rules_with("rows", "A=1");
  hosts[0].volumes.clear();
  hosts[1].volumes["rows"].has_data = hosts[2].volumes["rows"].has_data = true;
  hosts[2].volumes["rows"].home = {"", "2"};
  EXPECT_THAT(filter_hosts(rules, hosts).fitting, ElementsAre(2));
  EXPECT_THAT(data_warnings(rules, hosts, "h3"),
              testing::Contains(testing::HasSubstr("rows has data on h2, h3")));
  hosts[1].volumes["rows"].home = {"h2", "3"};
  EXPECT_THAT(filter_hosts(rules, hosts).fitting, ElementsAre(1));
}

// The record of a home stays on a host if somebody removes the volume at its daemon.
TEST_F(PlacesOfData, are_those_of_a_new_volume_whose_host_still_has_the_record_of_an_old_home) {
  const CreateRules rules = rules_with("rows", "A=1");
  hosts[0].volumes.clear();
  hosts[1].volumes["rows"].has_data = hosts[2].volumes["rows"].has_data = true;
  VolumeHome& of_new_volume = hosts[2].volumes["rows"].home = {"", "2"};
  of_new_volume.take_newer({"h2", "1"});
  EXPECT_THAT(filter_hosts(rules, hosts).fitting, ElementsAre(2));
  of_new_volume.take_newer({"h2", "3"});
  EXPECT_THAT(filter_hosts(rules, hosts).fitting, ElementsAre(1));
}

TEST_F(PlacesOfData, are_waited_for_while_their_host_is_away) {
  hosts.erase(hosts.begin() + 1);
  EXPECT_THAT(filter_hosts(rules_with("rows", "constraint:node==~h1"), hosts).fitting, IsEmpty());
  EXPECT_THAT(filter_hosts(rules_with("rows", "constraint:node!=h1"), hosts).fitting, IsEmpty());
}

TEST_F(PlacesOfData, include_folders_but_none_of_the_system) {
  for (const std::size_t place : {0u, 1u}) hosts[place].missing_folders = {"/srv/x", "/var/run/x"};
  EXPECT_THAT(filter_hosts(rules_with("/srv/x", "A=b"), hosts).fitting, ElementsAre(2));
  EXPECT_THAT(filter_hosts(rules_with("/var/run/x", "A=b"), hosts).fitting, ElementsAre(0, 1, 2));
}

TEST_F(PlacesOfData, include_a_host_that_has_not_told_its_size_when_the_home_is_empty) {
  const CreateRules rules = rules_with("rows", "A=b");
  put_data_on(hosts.size());
  hosts[2].volumes["rows"].has_data.reset();
  EXPECT_THAT(filter_hosts(rules, hosts).fitting, ElementsAre(2));
  EXPECT_THAT(data_warnings(rules, hosts, "h2"),
              ElementsAre(testing::StartsWith("volume rows may be on h3")));
}

TEST_F(PlacesOfData, do_not_draw_a_container_to_a_host_that_does_not_answer) {
  for (const std::size_t place : {0u, 1u}) hosts[place].missing_folders = {"/srv/x"};
  hosts[2].is_silent = true;
  EXPECT_THAT(places_of_data(rules_with("/srv/x", "A=b"), hosts), IsEmpty());
}

}  // namespace

}  // namespace dockherd::placement
