#include "agent/ingress/served_notice.hpp"

#include <gmock/gmock.h>

#include "tests/unit/agent/ingress/served.hpp"

namespace dockherd::agent {
namespace {

TEST(ServedNotices, read_the_same_as_they_were_written) {
  model::ServedContainer whole = publishing('a', "10.77.128.2", 8080);
  whole.ports.push_back({5353, 53, true});
  whole.ports.push_back({2525, 25, false, false});
  whole.web = {"shop.example.org/", "/cart/"};
  whole.web_port = 3000;
  whole.is_ready = false;
  whole.proxy = "v1";
  const std::vector<ServedNotice> notices{{},
                                          {true, {}, {}},
                                          {true, {whole, publishing('b', "10.77.128.3", 80)}, {}},
                                          {false, {}, {full_id('c')}}};
  for (const ServedNotice& notice : notices) {
    const std::string text = encode_served(notice);
    const auto decoded = decode_served(text);
    ASSERT_TRUE(decoded) << text << ": " << decoded.error().message;
    EXPECT_TRUE(*decoded == notice) << text;
  }
}

TEST(ServedNotices, hide_wildcards_and_routes_with_options_from_released_agents) {
  model::ServedContainer wildcard = served('a', "10.77.128.2"),
                         limited = served('b', "10.77.128.3");
  wildcard.web = {"*.example.org/"};
  limited.web = {"example.org/"};
  limited.options.allowed = {"10.0.0.0/8"};
  const ServedNotice notice{true, {wildcard, limited}, {}};
  const json written = json::parse(encode_served(notice));
  for (const json& each : written.at("containers")) EXPECT_EQ(each.at("web"), json::array());
  EXPECT_TRUE(decode_served(written.dump()).value() == notice);
}

TEST(ServedNotices, hide_private_containers_from_released_agents) {
  for (const model::Exposure exposure :
       {model::Exposure::private_ports, model::Exposure::all_private}) {
    ServedNotice notice{true, {publishing('a', "10.77.128.2", 5432)}, {}};
    notice.containers[0].exposure = exposure;
    const std::string text = encode_served(notice);
    EXPECT_THAT(text, testing::HasSubstr(R"("containers":[])"));
    EXPECT_TRUE(*decode_served(text) == notice) << text;
  }
}

TEST(ServedNotices, ignore_what_newer_versions_add) {
  const auto decoded = decode_served(
      R"({"new":1,"containers":[{"id":"abc","ports":[[80,80,"tcp","daemon","new"]],"more":{}}]})");
  ASSERT_TRUE(decoded) << decoded.error().message;
  EXPECT_EQ(decoded->containers.front().ports.front(), (model::PublishedPort{80, 80}));
}

TEST(ServedNotices, are_refused_when_anything_in_them_is_wrong) {
  for (const char* text : {"", "[]", R"({"all":1})", R"({"containers":{}})",
                           R"({"containers":[{}]})", R"({"containers":[{"id":"no id"}]})",
                           R"({"containers":[{"id":"abc","ports":[[0,80,"tcp","daemon"]]}]})",
                           R"({"containers":[{"id":"abc","ports":[[80,65536,"tcp","daemon"]]}]})",
                           R"({"containers":[{"id":"abc","addresses":[["shop","no address"]]}]})",
                           R"({"containers":[{"id":"abc","web":["a\nbackend x"]}]})",
                           R"({"containers":[{"id":"abc","proxy":"v3"}]})", R"({"gone":[1]})"}) {
    EXPECT_FALSE(decode_served(text)) << text;
  }
}

}  // namespace
}  // namespace dockherd::agent
