#include "engine_api/events/event_text.hpp"

#include <gmock/gmock.h>

#include "base/json_reader.hpp"
#include "engine_api/herd/network_id.hpp"
#include "tests/unit/engine_api/answers.hpp"

namespace dockherd::engine_api {
namespace {

NodeView h1_of_events() {
  NodeView node;
  node.id = "N1";
  node.name = "h1";
  node.ip = "10.0.0.11";
  node.address = "10.0.0.11:8080";
  return node;
}

// As dockerd 20.10 tells it, shortened.
constexpr std::string_view start =
    R"({"status":"start","id":"69","from":"busybox","Type":"container","Action":"start",)"
    R"("Actor":{"ID":"69","Attributes":{"image":"busybox","name":"db"}},"scope":"local",)"
    R"("time":1795548145,"timeNano":1795548145813090565})";

TEST(HerdEvent, names_the_node_in_its_attributes_and_beside_the_actor) {
  json expected = parsed(start);
  expected["Actor"]["Attributes"]["node.name"] = "h1";
  expected["Actor"]["Attributes"]["node.id"] = "N1";
  expected["Actor"]["Attributes"]["node.ip"] = "10.0.0.11";
  expected["Actor"]["Attributes"]["node.addr"] = "10.0.0.11:8080";
  expected["node"] = {
      {"Name", "h1"}, {"Id", "N1"}, {"Ip", "10.0.0.11"}, {"Addr", "10.0.0.11:8080"}};
  const std::string told = herd_event(start, h1_of_events());
  EXPECT_EQ(parsed(told), expected);
  EXPECT_EQ(parsed(told)["timeNano"], 1795548145813090565);
  EXPECT_TRUE(told.starts_with(R"({"status":"start","id":"69","from":"busybox")"));
}

TEST(HerdEvent, of_a_network_has_the_herds_id) {
  const json event = parsed(herd_event(
      R"({"Type":"network","Action":"create","Actor":{"ID":"a38f","Attributes":{"name":"app"}}})",
      h1_of_events()));
  EXPECT_EQ(event["Actor"]["ID"], herd_network_id("app"));
}

TEST(HerdEvent, replaces_what_a_container_claims_itself) {
  const json told = parsed(herd_event(
      R"({"Actor":{"Attributes":{"node.name":"x"}},"node":{"Name":"x"}})", h1_of_events()));
  EXPECT_EQ(told["Actor"]["Attributes"]["node.name"], "h1");
  EXPECT_EQ(told["node"]["Name"], "h1");
}

TEST(HerdEvent, of_an_old_daemon_gains_an_actor) {
  for (const char* line : {R"({"status":"start"})", R"({"Actor":null})",
                           R"({"Actor":{"Attributes":null}})", R"({"Actor":7})"}) {
    EXPECT_EQ(parsed(herd_event(line, h1_of_events()))["Actor"]["Attributes"]["node.id"], "N1")
        << line;
  }
}

TEST(HerdEvent, that_is_no_object_is_empty) {
  for (const char* line : {"", "what", "[]", "{\"a\":what}", "{"}) {
    EXPECT_EQ(herd_event(line, h1_of_events()), "") << line;
  }
}

TEST(NodeEvent, has_the_form_of_dockers) {
  const json expected = {
      {"Type", "node"},
      {"Action", "lost"},
      {"Actor",
       {{"ID", "N1"},
        {"Attributes",
         {{"name", "h1"},
          {"node.name", "h1"},
          {"node.id", "N1"},
          {"node.ip", "10.0.0.11"},
          {"node.addr", "10.0.0.11:8080"}}}}},
      {"scope", "swarm"},
      {"time", 1795548145},
      {"timeNano", 1795548145813090565},
      {"node", {{"Name", "h1"}, {"Id", "N1"}, {"Ip", "10.0.0.11"}, {"Addr", "10.0.0.11:8080"}}}};
  EXPECT_EQ(parsed(node_event("lost", h1_of_events(), 1795548145813090565)), expected);
}

TEST(CollisionEvent, is_that_of_a_container_with_its_host_and_the_others) {
  const json expected = {
      {"status", "name-collision"},
      {"id", "4f5e"},
      {"from", ""},
      {"Type", "container"},
      {"Action", "name-collision"},
      {"Actor",
       {{"ID", "4f5e"},
        {"Attributes",
         {{"name", "web"},
          {"others", "h2/web"},
          {"node.name", "h1"},
          {"node.id", "N1"},
          {"node.ip", "10.0.0.11"},
          {"node.addr", "10.0.0.11:8080"}}}}},
      {"scope", "swarm"},
      {"time", 1795548145},
      {"timeNano", 1795548145813090565},
      {"node", {{"Name", "h1"}, {"Id", "N1"}, {"Ip", "10.0.0.11"}, {"Addr", "10.0.0.11:8080"}}}};
  EXPECT_EQ(parsed(collision_event("name-collision", h1_of_events(), "4f5e", "web", "h2/web",
                                   1795548145813090565)),
            expected);
}

TEST(EventFormat, drops_the_old_members_and_frames_as_the_client_accepts) {
  const std::string line = R"({"status":"die","id":"a","from":"b","Action":"die"})";
  EXPECT_EQ(EventFormat::accepted("*/*").of(line), R"({"Action":"die"})");
  EXPECT_EQ(EventFormat::accepted("application/json-seq, application/jsonl").of(line),
            "\x1e{\"Action\":\"die\"}");
  EXPECT_EQ(EventFormat::accepted("application/jsonl, application/json-seq").content_type,
            "application/jsonl");
}

}  // namespace
}  // namespace dockherd::engine_api
