#include "agent/ingress/ingress_plan.hpp"

#include <gmock/gmock.h>

#include "agent/ingress/route_limit.hpp"
#include "agent/network/linked_hosts.hpp"
#include "tests/unit/agent/ingress/served.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class IngressPlanTest : public testing::Test {
 protected:
  void SetUp() override {
    for (const auto& [node, hostname, address] :
         {std::tuple(self, "h1", "192.168.1.1"), std::tuple(second, "h2", "192.168.1.2"),
          std::tuple(third, "h3", "192.168.1.3")}) {
      NodeStatus status;
      status.hostname = hostname;
      status.link_address = address;
      status.daemon_up = true;
      nodes.put(node, status);
    }
  }
  void put(const NodeId& node, const std::vector<model::ServedContainer>& containers) {
    table.apply(node, {false, containers, {}});
  }
  IngressPlan plan() {
    table.update(nodes, now);
    return plan_ingress(
        table, self, [this](const std::string& network) { return network == linked; }, 7483);
  }
  /// "10.77.128.2:80" for each container behind a port.
  std::vector<std::string> behind(std::uint16_t port) {
    const IngressPlan planned = plan();
    const auto found = planned.ports.find({port, false});
    return found == planned.ports.end() ? std::vector<std::string>() : texts(found->second);
  }
  std::vector<std::string> named(const std::string& name) {
    const IngressPlan planned = plan();
    const auto found = planned.web.find(name);
    return found == planned.web.end() ? std::vector<std::string>{"no route"} : texts(found->second);
  }

  const NodeId self{{1}}, second{{2}}, third{{3}};
  std::string linked = "shop";
  NodeTable nodes;
  ServedTable table;
  TimePoint now{std::chrono::hours(5)};

 private:
  static std::vector<std::string> texts(const std::vector<IngressTarget>& targets) {
    std::vector<std::string> all;
    for (const IngressTarget& target : targets) {
      const std::string proxy = target.proxy.empty() ? "" : " " + target.proxy;
      all.push_back(target.address + ":" + std::to_string(target.port) + proxy);
    }
    return all;
  }
};

TEST_F(IngressPlanTest, a_port_leads_to_the_container_itself_where_its_network_does) {
  put(second, {publishing('a', "10.77.128.2", 8080)});
  EXPECT_THAT(behind(8080), ElementsAre("10.77.128.2:80"));
  linked = "another";
  EXPECT_THAT(behind(8080), ElementsAre("192.168.1.2:8080"));
}

TEST_F(IngressPlanTest, a_firewalls_rules_are_about_the_containers_own_address_and_port) {
  put(second, {publishing('a', "10.77.128.2", 8080)});
  EXPECT_EQ(plan().inside.at({8080, false}).text(), "10.77.128.2:80");
  linked = "another";
  EXPECT_EQ(plan().inside.at({8080, false}).text(), std::string(stand_in_address) + ":80");
}

TEST_F(IngressPlanTest, one_private_copy_makes_the_port_private) {
  model::ServedContainer copy = publishing('a', "10.77.128.2", 8080);
  copy.web = {"shop.example.org/"};
  put(second, {copy});
  EXPECT_THAT(plan().private_ports, IsEmpty());
  copy.id = full_id('b');
  copy.exposure = model::Exposure::private_ports;
  put(third, {copy});
  EXPECT_THAT(plan().private_ports, ElementsAre(IngressPort{8080, false}));
  EXPECT_THAT(plan().private_web, IsEmpty());
  copy.exposure = model::Exposure::all_private;
  put(third, {copy});
  EXPECT_THAT(plan().private_web, ElementsAre("shop.example.org/"));
}

TEST_F(IngressPlanTest, an_agent_that_has_started_again_serves_what_the_last_one_knew) {
  put(second, {publishing('a', "10.77.128.2", 8080)});
  plan();
  const std::string memory = table.memory(self);
  table = {};
  nodes.remove(second, "silent", now);
  table.recall(memory, now);
  EXPECT_THAT(behind(8080), ElementsAre("10.77.128.2:80"));
  now += ServedTable::kept_for + std::chrono::seconds(1);
  EXPECT_THAT(behind(8080), IsEmpty());
}

TEST_F(IngressPlanTest, a_port_of_this_hosts_daemon_stays_its_own) {
  put(second, {publishing('a', "10.77.128.2", 8080)});
  put(self, {publishing('b', "10.77.0.2", 8080)});
  EXPECT_THAT(behind(8080), IsEmpty());
}

TEST_F(IngressPlanTest, copies_share_a_port_but_not_with_worse_ones) {
  put(second, {publishing('a', "10.77.128.2", 80)});
  put(third, {publishing('b', "10.77.160.2", 80)});
  EXPECT_THAT(behind(80), ElementsAre("10.77.128.2:80", "10.77.160.2:80"));
  model::ServedContainer unhealthy = publishing('a', "10.77.128.2", 80);
  unhealthy.is_ready = false;
  put(second, {unhealthy});
  EXPECT_THAT(behind(80), ElementsAre("10.77.160.2:80"));
  nodes.remove(third, "silent", now);
  EXPECT_THAT(behind(80), ElementsAre("10.77.160.2:80")) << "its agent is away, but it may run";
  table.apply(third, {true, {}, {}});
  EXPECT_THAT(behind(80), ElementsAre("10.77.128.2:80")) << "as Docker does";
}

TEST_F(IngressPlanTest, hosts_are_forgotten_after_an_hour_or_when_they_are_back) {
  put(third, {publishing('b', "10.77.160.2", 80)});
  plan();
  nodes.remove(third, "silent", now);
  plan();
  now += std::chrono::minutes(59);
  EXPECT_THAT(behind(80), ElementsAre("10.77.160.2:80"));
  now += std::chrono::minutes(2);
  EXPECT_THAT(behind(80), IsEmpty());

  put(second, {publishing('a', "10.77.128.2", 80)});
  plan();
  nodes.remove(second, std::nullopt, now);
  EXPECT_THAT(behind(80), ElementsAre("10.77.128.2:80"));
  NodeStatus again;
  again.hostname = "h2";
  again.daemon_up = true;
  nodes.put(NodeId{{9}}, again);
  EXPECT_THAT(behind(80), ElementsAre("10.77.128.2:80")) << "the new agent has yet to tell";
  now += LinkedHosts::handed_over_in;
  EXPECT_THAT(behind(80), IsEmpty());
}

TEST_F(IngressPlanTest, clients_addresses_are_told_to_those_that_ask_for_them) {
  model::ServedContainer mail = served('a', "10.77.0.2");
  mail.ports.push_back({25, 2525, false, false});
  mail.proxy = "v2";
  put(self, {mail});
  EXPECT_THAT(behind(25), ElementsAre("10.77.0.2:2525 v2")) << "also on its own host";
  mail.id = full_id('b');
  mail.addresses = {{"bridge", "172.17.0.2"}};
  table.apply(self, {true, {}, {}});
  put(second, {mail});
  EXPECT_THAT(behind(25), ElementsAre("192.168.1.2:25")) << "that host's entry tells the address";
}

TEST_F(IngressPlanTest, names_lead_to_healthy_containers_only) {
  model::ServedContainer web = served('a', "10.77.128.2");
  web.web = {"shop.example.org/"};
  put(second, {web});
  EXPECT_THAT(named("shop.example.org/"), ElementsAre("10.77.128.2:80"));
  web.is_ready = false;
  put(second, {web});
  EXPECT_THAT(named("shop.example.org/"), IsEmpty());
  EXPECT_THAT(named("other.example.org/"), ElementsAre("no route"));
}

TEST_F(IngressPlanTest, nobody_gets_the_clients_of_another_users_containers) {
  model::ServedContainer anns = publishing('b', "10.77.128.2", 80);
  anns.owner = "ann";
  anns.created = 100;
  anns.web = {"shop.example.org/"};
  model::ServedContainer bobs = publishing('a', "10.77.160.2", 80);
  bobs.owner = "bob";
  bobs.created = 200;
  bobs.web = {"shop.example.org/", "shop.example.org/login/"};
  put(second, {anns});
  put(third, {bobs});
  EXPECT_THAT(behind(80), ElementsAre("10.77.128.2:80"));
  EXPECT_THAT(named("shop.example.org/"), ElementsAre("10.77.128.2:80"));
  EXPECT_THAT(named("shop.example.org/login/"), ElementsAre("no route"))
      << "the whole name is hers";
  anns.is_ready = false;
  put(second, {anns});
  EXPECT_THAT(behind(80), ElementsAre("10.77.128.2:80"));
  EXPECT_THAT(named("shop.example.org/"), IsEmpty());
  bobs.owner = "";
  put(third, {bobs});
  EXPECT_THAT(behind(80), ElementsAre("10.77.160.2:80")) << "admins come first";
}

TEST_F(IngressPlanTest, names_are_reached_by_the_other_host_where_no_network_leads_there) {
  model::ServedContainer web = served('a', "172.17.0.2");
  web.addresses = {{"bridge", "172.17.0.2"}};
  web.web = {"shop.example.org/"};
  put(second, {web});
  EXPECT_THAT(named("shop.example.org/"), ElementsAre("192.168.1.2:7483"));
  web.ports.push_back({8080, 80});
  put(second, {web});
  EXPECT_THAT(named("shop.example.org/"), ElementsAre("192.168.1.2:8080"));
  web.addresses = {{"host", "127.0.0.1"}};
  web.ports.clear();
  put(second, {web});
  EXPECT_THAT(named("shop.example.org/"), ElementsAre("192.168.1.2:80"));
  table.apply(second, {true, {}, {}});
  put(self, {web});
  EXPECT_THAT(named("shop.example.org/"), ElementsAre("127.0.0.1:80"));
  web.addresses.clear();
  put(self, {web});
  EXPECT_THAT(named("shop.example.org/"), IsEmpty());
  web.addresses = {{"bridge", "172.17.0.2"}};
  put(self, {web});
  EXPECT_THAT(named("shop.example.org/"), ElementsAre("172.17.0.2:80"));
  EXPECT_EQ(plan().own_web.size(), 1u);
}

TEST_F(IngressPlanTest, an_operator_gets_no_clients_of_other_users_names) {
  model::ServedContainer bobs = publishing('b', "10.77.160.2", 80);
  bobs.owner = "bob";
  bobs.web = {"/login/"};
  put(third, {bobs});
  EXPECT_THAT(plan().web, IsEmpty());
  EXPECT_THAT(behind(80), ElementsAre("10.77.160.2:80"));
  model::ServedContainer shop = served('a', "10.77.128.2");
  shop.web = {"example.org/shop/"};
  put(second, {shop});
  EXPECT_THAT(plan().ports, IsEmpty());
  shop.owner = "ann";
  shop.created = bobs.created + 1;
  put(second, {shop});
  EXPECT_THAT(behind(80), ElementsAre("10.77.160.2:80")) << "nor does a later name take his";
}

TEST_F(IngressPlanTest, a_route_has_its_newest_container_s_options_and_any_one_s_limit) {
  model::ServedContainer old = served('a', "10.77.128.2"), next = served('b', "10.77.128.3");
  old.web = next.web = {"shop.example.org/"};
  old.options.allowed = {"10.0.0.0/8"};
  next.created = 1;
  next.options.is_sticky = true;
  put(second, {old, next});
  const model::RouteOptions both = plan().options.at("shop.example.org/");
  EXPECT_TRUE(both.is_sticky && both.allowed == old.options.allowed);
  old.is_ready = false;
  put(second, {old});
  EXPECT_THAT(plan().options.at("shop.example.org/").allowed, IsEmpty());
}

TEST_F(IngressPlanTest, an_operator_takes_no_name_from_a_wildcard_unless_an_admin_allows_it) {
  model::ServedContainer all = served('a', "10.77.128.2"), bobs = served('b', "10.77.128.3");
  all.web = {"*.example.org/"};
  bobs.web = {"shop.example.org/", "example.com/"};
  bobs.owner = "bob";
  put(second, {all, bobs});
  EXPECT_THAT(named("shop.example.org/"), ElementsAre("no route"));
  EXPECT_THAT(plan().uncertified, ElementsAre("example.com/"));
  bobs.has_allowed_names = true;
  put(second, {bobs});
  EXPECT_THAT(named("shop.example.org/"), ElementsAre("10.77.128.3:80"));
  EXPECT_THAT(plan().uncertified, IsEmpty());
  model::ServedContainer older = served('0', "10.77.128.4");
  older.web = bobs.web;
  older.owner = "ann";
  put(second, {older});
  EXPECT_THAT(named("shop.example.org/"), ElementsAre("10.77.128.3:80")) << "it is allowed to bob";
}

TEST_F(IngressPlanTest, beyond_the_limit_of_routes_those_of_admins_come_first) {
  model::ServedContainer bobs = served('a', "10.77.128.2"), admins = served('b', "10.77.128.3");
  bobs.owner = "bob";
  for (std::size_t i = 0; i < most_routes; ++i)
    bobs.web.push_back(std::to_string(i) + ".example.org/");
  admins.web = {"www.example.com/"};
  put(second, {bobs, admins});
  RouteViews views;
  plan_ingress(table, self, [](const std::string&) { return true; }, 7483, &views);
  EXPECT_EQ(views.size(), most_routes);
  EXPECT_EQ(why_not_served(views, admins), "");
  EXPECT_THAT(why_not_served(views, bobs), testing::HasSubstr("up to 10000 routes"));
  EXPECT_TRUE(check_room_for_routes(views, {"0.example.org/"}, false))
      << "another container for a route";
  EXPECT_FALSE(check_room_for_routes(views, {"new.example.org/"}, false));
  EXPECT_TRUE(check_room_for_routes(views, {"new.example.org/"}, true));
  bobs.web = admins.web;
  EXPECT_EQ(why_not_served(views, bobs),
            "its route www.example.com is not served: another user has that name");
}

TEST_F(IngressPlanTest, a_silent_host_gets_clients_only_if_no_other_can) {
  put(second, {publishing('a', "10.77.128.2", 8080)});
  table.set_silent({second});
  EXPECT_THAT(behind(8080), ElementsAre("10.77.128.2:80"));
  put(third, {publishing('b', "10.77.129.2", 8080)});
  EXPECT_THAT(behind(8080), ElementsAre("10.77.129.2:80"));
  table.set_silent({});
  EXPECT_EQ(behind(8080).size(), 2u);
}

}  // namespace
}  // namespace dockherd::agent
