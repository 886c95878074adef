#include "agent/ingress/web_tables.hpp"

#include <gmock/gmock.h>

#include "agent/ingress/web_statistics.hpp"
#include "tests/unit/agent/ingress/served.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::Key;
using testing::Pair;
using testing::StartsWith;

class WebTablesTest : public testing::Test {
 protected:
  /// Returns the commands since the last call.
  std::vector<std::string> update() {
    const WebTables before = tables;
    tables =
        web_tables(plan, before.numbers, [this](const std::string&) { return has_certificate; });
    return web_commands("", before, tables);
  }
  std::string value_of(const std::string& route) {
    update();
    return tables.maps.at(routes_map).at(route);
  }

  const IngressTarget first{full_id('a'), "10.0.0.2", 80, ""},
      second{full_id('b'), "10.0.0.3", 80, ""};
  IngressPlan plan;
  WebTables tables;
  bool has_certificate = false;
};

TEST_F(WebTablesTest, a_route_has_rules_only_for_what_it_needs) {
  plan.web["a.org/"] = {first};
  plan.options["a.org/"].strips_prefix = true;
  EXPECT_EQ(value_of("a.org/"), "s1") << "it has no prefix";
  plan.web["a.org/"] = {first, second};
  EXPECT_EQ(value_of("a.org/"), "s1_retry");
  plan.options["a.org/"].retries = false;
  has_certificate = true;
  EXPECT_EQ(value_of("a.org/"), "s1_redirect");
  plan.uncertified = {"a.org/"};
  EXPECT_EQ(value_of("a.org/"), "x1_notls/");
  plan.web = {{"a.org/shop/", {first}}};
  plan.options["a.org/shop/"] = {
      .strips_prefix = true, .redirect = "false", .certificate = "", .allowed = {}};
  EXPECT_EQ(value_of("a.org/shop/"), "x2_path_strip_1/shop/") << "no number is given twice";
}

TEST_F(WebTablesTest, a_restriction_comes_before_its_container_and_goes_after_it) {
  plan.web["a.org/"] = {first};
  update();
  plan.web["a.org/"] = {second};
  plan.private_web = {"a.org/"};
  std::vector<std::string> commands = update();
  EXPECT_EQ(commands.front(), "set map /routes.map a.org/ x1_private/");
  EXPECT_THAT(commands.at(1), StartsWith("add server r1/cbbbbbbbbbbbb 10.0.0.3:80"));
  EXPECT_EQ(commands.back(), "set server s1/caaaaaaaaaaaa state maint");
  plan.web["a.org/"] = {first};
  plan.private_web.clear();
  EXPECT_EQ(update().back(), "set map /routes.map a.org/ s1");
  EXPECT_THAT(update(), testing::IsEmpty());
}

TEST_F(WebTablesTest, one_route_s_small_subnet_does_not_hide_another_s_large_one) {
  plan.web = {{"a.org/", {first}}, {"b.org/", {second}}};
  plan.options["a.org/"].allowed = {"10.0.0.0/8"};
  plan.options["b.org/"].allowed = {"10.1.2.3/32", "::/0"};
  update();
  EXPECT_THAT(tables.maps.at(allowed_map), ElementsAre(Key("10.0.0.0/8/1"), Key("10.1.2.3/32/1"),
                                                       Key("10.1.2.3/32/2"), Key("::/0/2")));
}

TEST(WebCommands, have_failed_when_haproxy_says_anything_unusual) {
  EXPECT_TRUE(were_carried_out("\nNew server registered.\n\nno need to change the addr\n\n"));
  EXPECT_FALSE(were_carried_out("\nNew server registered.\n\nNo such backend.\n"));
}

TEST(WebStatistics, count_each_request_once_and_find_servers_that_are_long_unused) {
  const RouteCounts counts = read_route_counts(
      "# pxname,svname,scur,stot,hrsp_2xx,hrsp_5xx,rtime,\ns1,BACKEND,1,3,2,,40,\n"
      "r1,BACKEND,0,9,8,1,7,\no1,BACKEND,5,50,50,0,1,\n\n",
      {{"a.org/", 1}});
  EXPECT_THAT(counts,
              ElementsAre(Pair("a.org/", testing::FieldsAre(ElementsAre(0, 10, 0, 0, 1), 1, 7))));
  EXPECT_THAT(unused_servers("1\n# be_name srv_name srv_admin_state srv_time_since_last_change\n"
                             "s1 ca 0 900\ns1 cb 1 900\ns1 cc 1 5\n\n",
                             60),
              ElementsAre("s1/cb"));
}

}  // namespace
}  // namespace dockherd::agent
