#include "agent/ingress/haproxy_files.hpp"

#include <gmock/gmock.h>

#include <set>

#include "tests/unit/agent/ingress/served.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;
using testing::SizeIs;

IngressTarget target(char digit, const std::string& address) {
  return {full_id(digit), address, 80, ""};
}

TEST(PortMap, has_one_key_for_one_container_and_turns_for_several) {
  IngressPlan plan;
  plan.ports[{25, false}] = {{full_id('a'), "10.77.0.2", 2525, "v1"}};
  plan.ports[{53, true}] = {target('a', "10.77.0.2")};
  EXPECT_THAT(port_map(plan), ElementsAre(Pair("25", "10.77.0.2_2525_v1")));
  plan.ports.clear();
  plan.ports[{80, false}] = {target('a', "10.77.0.2"), target('b', "10.77.0.3"),
                             target('c', "10.77.0.4")};
  std::map<std::string, int> turns;
  for (const auto& [key, value] : port_map(plan)) {
    EXPECT_TRUE(key.starts_with("80."));
    ++turns[value];
  }
  EXPECT_THAT(turns, ElementsAre(Pair("10.77.0.2_80", 20), Pair("10.77.0.3_80", 20),
                                 Pair("10.77.0.4_80", 20)));
}

TEST(WebSlots, need_a_new_configuration_for_new_names_only) {
  WebSlots slots;
  WebRoutes web{{"a.org/", {target('a', "10.77.0.2")}}};
  EXPECT_EQ(slots.change(web, {}), std::nullopt);
  const auto unchanged = slots.change(web, {});
  ASSERT_TRUE(unchanged);
  EXPECT_THAT(*unchanged, SizeIs(0));

  web["a.org/"].push_back(target('b', "10.77.0.3"));
  const std::string backend = "set server " + WebSlots::backend("web", "a.org/");
  EXPECT_THAT(slots.change(web, {}).value(),
              ElementsAre(backend + "/s2 addr 10.77.0.3 port 80", backend + "/s2 state ready"));
  web["a.org/"].erase(web["a.org/"].begin());
  EXPECT_THAT(slots.change(web, {}).value(), ElementsAre(backend + "/s1 state maint"));

  for (char digit = '1'; digit <= '9'; ++digit) {
    web["a.org/"].push_back(target(digit, std::string("10.77.1.") + digit));
  }
  EXPECT_EQ(slots.change(web, {}), std::nullopt) << "more containers than servers";
  std::set<std::string> served;
  for (const auto& slot : slots.web().at("a.org/")) {
    if (slot) served.insert(slot->address);
  }
  EXPECT_THAT(served, SizeIs(10));

  web["b.org/"];
  EXPECT_EQ(slots.change(web, {}), std::nullopt);
  web.erase("a.org/");
  EXPECT_EQ(slots.change(web, {}), std::nullopt);
}

TEST(WebConfig, has_servers_for_each_name_and_tls_where_there_are_certificates) {
  WebSlots slots;
  const WebRoutes web{{"a.org/", {target('a', "10.77.0.2")}}};
  slots.change(web, web);
  const HaproxySettings settings{"/run/entry", 7480, 7481, 7482, 7483, false};
  const std::string text = web_config(settings, slots, true);
  EXPECT_THAT(text, HasSubstr("  server s1 10.77.0.2:80\n  server s2 127.0.0.1:1 disabled\n"));
  EXPECT_THAT(text, HasSubstr("bind 0.0.0.0:7482 ssl crt /run/entry/certificates"));
  EXPECT_EQ(web_config(settings, slots, false).find("ssl crt"), std::string::npos);
  EXPECT_EQ(web_map(slots.web(), "web"), "a.org/ " + WebSlots::backend("web", "a.org/") + "\n");
}

}  // namespace
}  // namespace dockherd::agent
