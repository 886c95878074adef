#include <gmock/gmock.h>

#include <set>

#include "placement/kept_together.hpp"

namespace dockherd::placement {
namespace {

using testing::Each;
using testing::ElementsAre;
using testing::IsEmpty;

const std::string compose_project = "shop";

/// What a container of compose asks for whose network leads to all hosts.
CreateRules rules_of_copy(const std::string& service, int copy) {
  json body{{"HostConfig", {{"NetworkMode", "shop_default"}}},
            {"Labels",
             {{std::string(project_label), compose_project},
              {std::string(service_label), service},
              {std::string(copy_label), std::to_string(copy)}}}};
  CreateRules rules = read_create_rules(body).value();
  rules.linked_networks = {"shop_default"};
  return rules;
}

ContainerFacts made_by(const CreateRules& rules) {
  ContainerFacts container;
  container.id = rules.service + std::to_string(rules.copy);
  container.names = {"/" + container.id};
  container.labels = {{std::string(project_label), rules.project},
                      {std::string(service_label), rules.service}};
  container.networks = {rules.networks.begin(), rules.networks.end()};
  container.is_running = true;
  return container;
}

std::vector<HostFacts> hosts_named(const std::vector<std::string>& names) {
  std::vector<HostFacts> hosts(names.size());
  for (std::size_t i = 0; i < names.size(); ++i) hosts[i].id = hosts[i].name = names[i];
  return hosts;
}

/// The only host that suits the container.
std::size_t place_of(const CreateRules& rules, const std::vector<HostFacts>& hosts) {
  Places all(hosts.size());
  for (std::size_t i = 0; i < all.size(); ++i) all[i] = i;
  const Places places = places_of_neighbours(rules, hosts, all);
  EXPECT_EQ(places.size(), 1u);
  return places.empty() ? 0 : places.front();
}

TEST(LinkedNetworks, copies_of_a_service_go_to_different_hosts) {
  std::vector<HostFacts> hosts = hosts_named({"h1", "h2", "h3", "h4"});
  for (int copy = 1; copy <= 12; ++copy) {
    const CreateRules rules = rules_of_copy("web", copy);
    hosts[place_of(rules, hosts)].containers.push_back(made_by(rules));
  }
  for (const HostFacts& host : hosts) EXPECT_EQ(host.containers.size(), 3u) << host.name;
}

TEST(LinkedNetworks, copies_that_are_made_at_the_same_time_go_to_different_hosts_too) {
  const std::vector<HostFacts> hosts = hosts_named({"h1", "h2", "h3", "h4"});
  std::set<std::size_t> places;
  for (int copy = 1; copy <= 4; ++copy) places.insert(place_of(rules_of_copy("web", copy), hosts));
  EXPECT_EQ(places.size(), hosts.size());
}

TEST(LinkedNetworks, a_copy_that_is_made_again_goes_where_there_is_none) {
  std::vector<HostFacts> hosts = hosts_named({"h1", "h2", "h3"});
  for (const std::size_t free : {0u, 1u, 2u}) {
    for (std::size_t i = 0; i < hosts.size(); ++i) {
      hosts[i].containers.clear();
      if (i != free) {
        hosts[i].containers = {made_by(rules_of_copy("web", static_cast<int>(i) + 7))};
      }
    }
    for (int copy = 1; copy <= 3; ++copy) {
      EXPECT_EQ(place_of(rules_of_copy("web", copy), hosts), free) << copy;
    }
  }
}

TEST(LinkedNetworks, the_first_copies_of_a_projects_services_go_to_one_host) {
  std::vector<HostFacts> hosts = hosts_named({"h1", "h2", "h3", "h4"});
  std::vector<std::size_t> places;
  for (const char* service : {"web", "db", "cache", "mail", "queue"}) {
    const CreateRules rules = rules_of_copy(service, 1);
    places.push_back(place_of(rules, hosts));
    hosts[places.back()].containers.push_back(made_by(rules));
  }
  EXPECT_THAT(places, Each(places.front()));
}

TEST(LinkedNetworks, a_project_stays_where_its_volumes_are) {
  for (const char* home : {"h1", "h2", "h3"}) {
    std::vector<HostFacts> hosts = hosts_named({"h1", "h2", "h3"});
    hosts[0].volumes = {{"shop_data", {compose_project, {home}}}};
    EXPECT_EQ(hosts[place_of(rules_of_copy("web", 1), hosts)].name, home);
    EXPECT_NE(hosts[place_of(rules_of_copy("web", 2), hosts)].name, home);
  }
}

TEST(LinkedNetworks, only_hosts_that_fit_are_chosen) {
  const std::vector<HostFacts> hosts = hosts_named({"h1", "h2", "h3", "h4"});
  for (int copy = 1; copy <= 9; ++copy) {
    EXPECT_THAT(places_of_neighbours(rules_of_copy("web", copy), hosts, {2}), ElementsAre(2u));
  }
  EXPECT_THAT(places_of_neighbours(rules_of_copy("web", 1), hosts, {}), IsEmpty());
}

TEST(LinkedNetworks, without_a_project_all_hosts_are_as_good) {
  std::vector<HostFacts> hosts = hosts_named({"h1", "h2"});
  hosts[1].containers = {made_by(rules_of_copy("web", 1))};
  CreateRules rules;
  rules.networks = {"shop_default"};
  EXPECT_THAT(places_of_neighbours(rules, hosts, {0, 1}), ElementsAre(1u)) << "it ends there";
  rules.linked_networks = {"shop_default"};
  EXPECT_THAT(places_of_neighbours(rules, hosts, {0, 1}), IsEmpty());
}

TEST(LinkedNetworks, one_network_that_ends_at_its_host_keeps_containers_together) {
  std::vector<HostFacts> hosts = hosts_named({"h1", "h2", "h3"});
  for (const std::size_t place : {0u, 1u, 2u}) {
    CreateRules rules = rules_of_copy("web", 2);
    rules.networks.push_back("local");
    for (HostFacts& host : hosts) host.containers.clear();
    hosts[place].containers = {made_by(rules)};
    EXPECT_EQ(place_of(rules, hosts), place);
  }
}

TEST(LinkedNetworks, nobody_is_out_of_reach_in_them) {
  std::vector<HostFacts> hosts = hosts_named({"h1", "h2"});
  CreateRules rules = rules_of_copy("web", 1);
  hosts[1].containers = {made_by(rules)};
  EXPECT_THAT(out_of_reach(rules, hosts, "h1"), IsEmpty());
  rules.networks.push_back("local");
  hosts[1].containers[0].networks.insert("local");
  EXPECT_THAT(out_of_reach(rules, hosts, "h1"),
              ElementsAre("network local: web1 is on h2, and a network is host-local: out of "
                          "reach from h1"));
}

}  // namespace
}  // namespace dockherd::placement
