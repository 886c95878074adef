#include "engine_api/networks/served_names.hpp"

#include <gmock/gmock.h>

#include "engine_api/networks/asked.hpp"
#include "tests/unit/engine_api/answers.hpp"

namespace dockherd::engine_api {
namespace {

using testing::ElementsAre;

NameServers shop_servers() {
  return {"10.77.128.1", {"192.168.1.1", "192.168.1.2", "192.168.1.3"}, {"shop"}};
}

json served(json body) {
  use_name_servers(body, shop_servers());
  return body;
}

json restored(json body) {
  restore_asked(body);
  return body;
}

TEST(UseNameServers, the_agent_is_asked_first_and_then_whom_the_user_named) {
  const struct {
    const char* host_config;
    std::vector<std::string> servers;
  } cases[] = {
      {R"({})", {"10.77.128.1", "192.168.1.1", "192.168.1.2"}},
      {R"({"Dns":null})", {"10.77.128.1", "192.168.1.1", "192.168.1.2"}},
      {R"({"Dns":[]})", {"10.77.128.1", "192.168.1.1", "192.168.1.2"}},
      {R"({"Dns":["9.9.9.9"]})", {"10.77.128.1", "9.9.9.9"}},
      {R"({"Dns":["1.1.1.1","2.2.2.2","3.3.3.3"]})", {"10.77.128.1", "1.1.1.1", "2.2.2.2"}},
  };
  for (const auto& one : cases) {
    const json body = served({{"HostConfig", parsed(one.host_config)}});
    EXPECT_EQ(body["HostConfig"]["Dns"], json(one.servers)) << one.host_config;
  }
  EXPECT_EQ(served(json::object())["HostConfig"]["Dns"][0], "10.77.128.1");
}

TEST(UseNameServers, names_without_a_dot_reach_the_agent_whatever_ndots_is) {
  const struct {
    const char* asked;
    ResolverDefaults host;
    const char* given;
  } cases[] = {
      {"{}", {{"edns0"}, {"lan"}}, "{}"},
      {"{}", {{"ndots:0"}, {}}, R"({"DnsOptions":["attempts:2"]})"},
      {"{}", {{"ndots:5"}, {"lan", "."}}, R"({"DnsSearch":["dockherd.internal","lan"]})"},
      {R"({"DnsOptions":["use-vc"]})", {{"ndots:5"}, {}}, R"({"DnsOptions":["use-vc"]})"},
      {R"({"DnsOptions":["use-vc","ndots:0"]})", {}, R"({"DnsOptions":["use-vc"]})"},
      {R"({"DnsOptions":["ndots:1"],"DnsSearch":["own"]})",
       {{}, {"lan"}},
       R"({"DnsOptions":["ndots:1"],"DnsSearch":["dockherd.internal","own"]})"},
  };
  for (const auto& one : cases) {
    json body{{"HostConfig", parsed(one.asked)}};
    use_name_servers(body, {"10.77.128.1", {}, {"shop"}, one.host});
    json given = body["HostConfig"];
    given.erase("Dns");
    EXPECT_EQ(given, parsed(one.given)) << one.asked;
    EXPECT_FALSE(hides_short_names(given, one.host)) << one.asked;
    json back = restored(body)["HostConfig"];
    for (const char* member : {"DnsOptions", "DnsSearch"})
      EXPECT_EQ(back[member], parsed(one.asked)[member]) << one.asked;
  }
}

TEST(UseNameServers, the_daemon_does_not_get_aliases_that_the_agent_answers) {
  const json body = served(parsed(R"({"NetworkingConfig":{"EndpointsConfig":{
      "shop":{"Aliases":["web","www"]},"back":{"Aliases":["web"]},"other":null}}})"));
  EXPECT_EQ(body["NetworkingConfig"]["EndpointsConfig"],
            parsed(R"({"shop":{"Aliases":[]},"back":{"Aliases":["web"]},"other":null})"));
}

TEST(RestoreAsked, gives_back_the_same_body) {
  for (const char* text :
       {R"({"HostConfig":{"Dns":null},"Labels":{}})",
        R"({"HostConfig":{"Dns":[],"Memory":7},"Labels":{"a":"b"},"Image":"web"})",
        R"({"HostConfig":{"Dns":["9.9.9.9"]},"Labels":{}})",
        R"({"HostConfig":{"Dns":["1.1.1.1","2.2.2.2","3.3.3.3","4.4.4.4"]},"Labels":{}})",
        R"({"HostConfig":{"Dns":null},"Labels":{},"NetworkingConfig":{"EndpointsConfig":{
            "shop":{"Aliases":["web","www"],"MacAddress":"02:42:0a:4d:80:02"},"back":{}}}})",
        R"({"HostConfig":{"Dns":null},"Labels":{},"NetworkingConfig":{"EndpointsConfig":{
            "shop":{"Aliases":null},"back":{"Aliases":["web"]}}}})"}) {
    const json body = parsed(text);
    EXPECT_NE(served(body), body);
    EXPECT_EQ(restored(served(body)), body);
    EXPECT_EQ(restored(served(served(body))), body) << "also when it was done twice";
  }
}

TEST(RestoreAsked, what_was_absent_is_nothing) {
  const json nothing = parsed(R"({"HostConfig":{"Dns":null},"Labels":{}})");
  for (const char* text : {"{}", R"({"HostConfig":{}})", R"({"HostConfig":null,"Labels":null})"}) {
    EXPECT_EQ(restored(served(parsed(text))), nothing) << text;
  }
}

TEST(RestoreAsked, other_bodies_stay_as_they_are) {
  for (const char* text : {"{}", "null", R"({"HostConfig":{"Dns":["9.9.9.9"]},"Labels":{"a":"b"}})",
                           R"({"HostConfig":{"Dns":["9.9.9.9"]},"Labels":{"dockherd.asked":"x"}})",
                           R"({"HostConfig":{"Dns":["9.9.9.9"]},"Labels":{"dockherd.asked":7}})"}) {
    EXPECT_EQ(restored(parsed(text)), parsed(text)) << text;
  }
}

/// As a daemon describes a container that was made from the body.
json inspection_of(const json& body, const std::string& networks) {
  return {{"Id", "0123456789abcdef"},
          {"Name", "/shop-web-1"},
          {"HostConfig", body["HostConfig"]},
          {"Config", {{"Labels", body["Labels"]}, {"Image", "web"}}},
          {"NetworkSettings", {{"Ports", json::object()}, {"Networks", parsed(networks)}}}};
}

TEST(InspectionAsAsked, shows_what_the_user_asked_for) {
  const json body = served(parsed(R"({"HostConfig":{"Dns":["9.9.9.9"]},"Labels":{"a":"b"},
      "NetworkingConfig":{"EndpointsConfig":{"shop":{"Aliases":["web"]},"back":{}}}})"));
  const json inspection = inspection_of(body, R"({"shop":{"Aliases":["0123456789ab"]},"back":{}})");
  const json shown = parsed(inspection_as_asked(dump_json(inspection)));
  const json asked = parsed(R"({"HostConfig":{"Dns":["9.9.9.9"]},"Labels":{"a":"b"}})");
  EXPECT_EQ(shown,
            inspection_of(asked, R"({"shop":{"Aliases":["web","0123456789ab"]},"back":{}})"));
}

TEST(InspectionAsAsked, a_container_without_servers_of_its_own_has_none) {
  const json inspection = inspection_of(served(json::object()), R"({"shop":{"Aliases":null}})");
  const json shown = parsed(inspection_as_asked(dump_json(inspection)));
  EXPECT_EQ(shown["HostConfig"]["Dns"], json::array());
  EXPECT_EQ(shown["Config"]["Labels"], json::object());
  EXPECT_EQ(shown["NetworkSettings"], inspection["NetworkSettings"]);
}

TEST(InspectionAsAsked, other_containers_stay_as_they_were_written) {
  for (const char* text :
       {R"({"Name":"/web", "Config":{"Labels":{"a":"b"}},"HostConfig":{"Dns":[]}})",
        R"({"Config":{"Labels":{"dockherd.asked":"x"}}, "HostConfig":{"Dns":["9.9.9.9"]}})",
        R"({"Config":{"Labels":null}})", "[]", ""}) {
    EXPECT_EQ(inspection_as_asked(text), text);
  }
}

TEST(NamesInNetwork, are_the_containers_own_and_those_it_has_there) {
  const json body = served(parsed(R"({"Labels":{"com.docker.compose.service":"web"},
      "NetworkingConfig":{"EndpointsConfig":{"shop":{"Aliases":["www","web"]}}}})"));
  const json inspection = inspection_of(
      body, R"({"shop":{"Aliases":["0123456789ab"],"DNSNames":["shop-web-1","intern"]},
                "back":{"Aliases":["api"]}})");
  EXPECT_THAT(names_in_network(inspection, "shop"),
              ElementsAre("shop-web-1", "0123456789ab", "intern", "www", "web"));
  EXPECT_THAT(names_in_network(inspection, "back"),
              ElementsAre("shop-web-1", "0123456789ab", "api", "web"));
}

TEST(NamesInNetwork, of_a_container_that_says_little_are_few) {
  EXPECT_THAT(names_in_network(parsed(R"({"Name":"/web"})"), "shop"), ElementsAre("web"));
  EXPECT_THAT(names_in_network(json(), "shop"), testing::IsEmpty());
}

}  // namespace
}  // namespace dockherd::engine_api
