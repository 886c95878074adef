#include "agent/actions/actions.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>
#include "base/limits.hpp"

namespace dockherd::agent {
namespace {

using testing::HasSubstr;

Error refused(std::string_view text, ActionOrigin origin = ActionOrigin::client) {
  const auto action = decode_action(text, origin);
  EXPECT_FALSE(action) << text;
  return action ? Error(errc::internal, "was accepted") : action.error();
}

TEST(Actions, fields_that_a_newer_agent_adds_are_ignored) {
  const std::string text = R"({"action":"stop-container","id":"x","timeout":3,"reason":"drain"})";
  EXPECT_EQ(refused(text, ActionOrigin::agent).field, "reason");
  const auto action = decode_action(text, ActionOrigin::agent, UnknownKeys::ignored);
  ASSERT_TRUE(action);
  EXPECT_EQ(std::get<ContainerAction>(*action).timeout, 3u);
}

TEST(Actions, a_bulk_create_is_read_whole) {
  const auto action = decode_action(
      R"({"action":"create-container","template":"web","instances":4,"name":"web-{n}","start":true,
          "headers":{"X-Registry-Auth":"abc"},"env":["A=b"]})",
      ActionOrigin::client);
  ASSERT_TRUE(action);
  const auto& create = std::get<CreateAction>(*action);
  EXPECT_EQ(create.template_name, "web");
  EXPECT_EQ(create.instances, 4u);
  EXPECT_EQ(create.overrides.name, "web-{n}");
  EXPECT_TRUE(create.start);
  EXPECT_EQ(create.headers.at(0).second, "abc");
}

TEST(Actions, each_container_action_is_read_and_written_back) {
  for (const std::string_view operation :
       {"start-container", "stop-container", "restart-container", "kill-container",
        "pause-container", "unpause-container", "inspect-container", "delete-container",
        "shutdown-container"}) {
    const std::string text = R"({"action":")" + std::string(operation) + R"(","id":"abc"})";
    const auto action = decode_action(text, ActionOrigin::client);
    ASSERT_TRUE(action) << operation;
    EXPECT_EQ(encode_action(std::get<ContainerAction>(*action)), text);
  }
}

TEST(Actions, a_field_given_twice_is_named) {
  const Error twice = refused(R"({"action":"inspect-container","id":"a","id":"b"})");
  EXPECT_EQ(twice.code, errc::bad_request);
  EXPECT_EQ(twice.field, "id");
  EXPECT_EQ(
      refused(R"({"action":"create-container","image":"a","labels":{"x":"1","x":"2"}})").field,
      "labels.x");
}

TEST(Actions, dockers_own_body_may_give_a_field_twice) {
  const auto action =
      decode_action(R"({"action":"create-raw-container","body":{"Image":"a","Image":"b"}})",
                    ActionOrigin::client);
  ASSERT_TRUE(action) << action.error().message;
  EXPECT_EQ(std::get<CreateAction>(*action).body->at("Image"), "b");
}

TEST(Actions, options_survive_the_way_to_the_owner) {
  const std::string text =
      R"({"action":"delete-container","force":true,"id":"abc","volumes":true})";
  const auto action = decode_action(text, ActionOrigin::client);
  ASSERT_TRUE(action);
  EXPECT_EQ(encode_action(std::get<ContainerAction>(*action)), text);
}

TEST(Actions, each_container_action_takes_its_own_options_and_refuses_the_others) {
  const std::map<std::string, std::string> values{
      {"timeout", "3"}, {"signal", "\"INT\""}, {"force", "true"}, {"volumes", "true"}};
  const std::map<std::string, std::set<std::string>> taken{
      {"start-container", {}},
      {"stop-container", {"timeout", "signal"}},
      {"restart-container", {"timeout", "signal"}},
      {"kill-container", {"signal"}},
      {"pause-container", {}},
      {"unpause-container", {}},
      {"inspect-container", {}},
      {"delete-container", {"force", "volumes"}},
      {"shutdown-container", {"timeout", "signal", "volumes"}}};
  for (const auto& [operation, options] : taken) {
    for (const auto& [option, value] : values) {
      const std::string text =
          fmt::format(R"({{"action":"{}","id":"a","{}":{}}})", operation, option, value);
      const auto action = decode_action(text, ActionOrigin::client);
      EXPECT_EQ(action.has_value(), options.contains(option)) << text;
      EXPECT_EQ(action ? option : action.error().field, option);
    }
  }
}

TEST(Actions, containers_are_selected_by_what_they_are) {
  const auto action = decode_action(
      R"({"action":"delete-container","force":true,"expect":3,"dry_run":true,"select":
          {"label":["app=web","tier"],"template":"web","hostname":"h1","name":"web-*","state":"exited"}})",
      ActionOrigin::client);
  ASSERT_TRUE(action) << action.error().message;
  const auto& act = std::get<ContainerAction>(*action);
  EXPECT_TRUE(act.several && act.ids.empty() && act.force && act.dry_run);
  EXPECT_EQ(act.expect, 3u);
  EXPECT_EQ(act.select, (ContainerSelection{{"app=web", "tier"}, "web", "h1", "web-*", "exited"}));
  const auto one = decode_action(R"({"action":"stop-container","select":{"label":"app=web"}})",
                                 ActionOrigin::client);
  EXPECT_EQ(std::get<ContainerAction>(*one).select->labels, std::vector<std::string>{"app=web"});
}

struct Refusal {
  std::string_view request;
  std::string_view field;
  std::string_view part_of_message;
};

class RefusedAction : public testing::TestWithParam<Refusal> {};

TEST_P(RefusedAction, names_the_field_and_what_was_expected) {
  const Error error = refused(GetParam().request);
  EXPECT_EQ(error.code, errc::bad_request);
  EXPECT_EQ(error.field, GetParam().field);
  EXPECT_THAT(error.message, HasSubstr(std::string(GetParam().part_of_message)));
}

INSTANTIATE_TEST_SUITE_P(
    All, RefusedAction,
    testing::Values(
        Refusal{R"({})", "action", "action is missing"},
        Refusal{R"({"action":7})", "action", "must be a string, got the number 7"},
        Refusal{R"({"action":"stop-contaner"})", "action", "did you mean \"stop-container\""},
        Refusal{R"({"action":"create-one","body":{}})", "action", "unknown action"},
        Refusal{R"({"action":"stop-container"})", "id", "id is missing"},
        Refusal{R"({"action":"stop-container","id":""})", "id", "empty string"},
        Refusal{R"({"action":"stop-container","id":["a"]})", "id", "must be a string"},
        Refusal{R"({"action":"stop-container","ids":"a"})", "ids", "list of strings"},
        Refusal{R"({"action":"stop-container","ids":["a",1]})", "ids", "item 2"},
        Refusal{R"({"action":"stop-container","id":"a","ids":["b"]})", "ids",
                "cannot be used together"},
        Refusal{R"({"action":"stop-container","id":"a","timeout":-1})", "timeout", "from 0 to"},
        Refusal{R"({"action":"stop-container","id":"a","timeout":4.7})", "timeout", "whole number"},
        Refusal{R"({"action":"stop-container","id":"a","tiemout":1})", "tiemout",
                "did you mean \"timeout\""},
        Refusal{R"({"action":"stop-container","id":"a","select":{"name":"b"}})", "select",
                "cannot be used with id or ids"},
        Refusal{R"({"action":"stop-container","select":"app=web"})", "select", "an object"},
        Refusal{R"({"action":"stop-container","select":{}})", "select", "at least one of label"},
        Refusal{R"({"action":"stop-container","select":{"lable":"a"}})", "select.lable",
                "did you mean \"label\""},
        Refusal{R"({"action":"stop-container","select":{"label":[]}})", "select.label", "a label"},
        Refusal{R"({"action":"stop-container","select":{"label":""}})", "select.label", "a label"},
        Refusal{R"({"action":"stop-container","select":{"label":["a","=b"]}})", "select.label",
                "a label"},
        Refusal{R"({"action":"stop-container","select":{"label":[1]}})", "select.label", "item 1"},
        Refusal{R"({"action":"stop-container","select":{"label":7}})", "select.label", "a label"},
        Refusal{R"({"action":"stop-container","select":{"template":7}})", "select.template",
                "a string"},
        Refusal{R"({"action":"stop-container","select":{"hostname":""}})", "select.hostname",
                "got an empty string"},
        Refusal{R"({"action":"stop-container","select":{"name":"web[1-3]"}})", "select.name",
                "* and ?"},
        Refusal{R"({"action":"stop-container","select":{"state":"runing"}})", "select.state",
                "did you mean \"running\""},
        Refusal{R"({"action":"stop-container","select":{"name":"a"},"expect":0})", "expect",
                "from 1 to 10000"},
        Refusal{R"({"action":"stop-container","ids":["a"],"expect":1})", "expect", "needs select"},
        Refusal{R"({"action":"stop-container","id":"a","dry_run":true})", "dry_run",
                "needs select"},
        Refusal{R"({"action":"create-container"})", "template", "a template, an image or a body"},
        Refusal{R"({"action":"create-container","template":"web","instances":0})", "instances",
                "from 1 to 10000"},
        Refusal{R"({"action":"create-container","template":"web","instances":"4"})", "instances",
                "whole number"},
        Refusal{R"({"action":"create-container","template":"web","body":{}})", "body",
                "cannot be used together"},
        Refusal{R"({"action":"create-raw-container"})", "body", "body is missing"},
        Refusal{R"({"action":"create-raw-container","body":"{}"})", "body", "must be an object"},
        Refusal{R"({"action":"create-container","image":"a","headers":{"A":"b\r\nC: d"}})",
                "headers", "one line"},
        Refusal{R"({"action":"list-containers","all":"yes"})", "all", "true or false"},
        Refusal{R"({"action":"list-containers","all":true,"hostname":"h"})", "hostname",
                "cannot be used together"},
        Refusal{R"({"action":"list-containers","shape":"round"})", "shape", "\"flat\""},
        Refusal{R"({"action":"list-containers","filters":"{"})", "filters", "filters"},
        Refusal{R"({"action":"register","hostname":1})", "hostname", "must be a string"}));

TEST(Actions, actions_between_agents_are_known_to_agents_only) {
  EXPECT_TRUE(decode_action(R"({"action":"node-info"})", ActionOrigin::agent));
  EXPECT_EQ(refused(R"({"action":"node-info"})").field, "action");
}

TEST(Actions, create_one_carries_its_body_as_it_is) {
  CreateOneAction one;
  one.body = json{{"Image", "busybox"}};
  one.name = "web-1";
  one.start = true;
  one.max_load = 3;
  one.api_version = "1.40";
  const auto action = decode_action(encode_action(one), ActionOrigin::agent);
  ASSERT_TRUE(action);
  const auto& back = std::get<CreateOneAction>(*action);
  EXPECT_EQ(back.body, one.body);
  EXPECT_EQ(back.name, "web-1");
  EXPECT_TRUE(back.start);
  EXPECT_EQ(back.max_load, 3u);
  EXPECT_EQ(back.api_version, "1.40");
  const auto garbled = decode_action(R"({"action":"create-one","body":{},"api_version":"x/y"})",
                                     ActionOrigin::agent);
  ASSERT_FALSE(garbled);
  EXPECT_EQ(garbled.error().field, "api_version");
}

TEST(Actions, a_stop_is_given_its_grace_time) {
  ContainerAction stop;
  stop.operation = ContainerOperation::stop;
  EXPECT_EQ(extra_time(stop), std::chrono::seconds(10));
  stop.timeout = 60;
  EXPECT_EQ(extra_time(stop), std::chrono::seconds(60));
  stop.operation = ContainerOperation::inspect;
  EXPECT_EQ(extra_time(stop), std::chrono::seconds(0));
}

TEST(Actions, without_a_timeout_the_grace_time_is_the_containers_own) {
  ContainerAction stop;
  stop.operation = ContainerOperation::shutdown;
  const auto grace = [&](const std::string& config) {
    return extra_time(stop, stop_timeout_of(parse_json("{\"Config\":" + config + "}").value()));
  };
  EXPECT_EQ(grace(R"({"StopTimeout":60})"), std::chrono::seconds(60));
  EXPECT_EQ(grace(R"({"StopTimeout":0})"), std::chrono::seconds(0));
  for (const std::string none :
       {"{}", "null", R"({"StopTimeout":null})", R"({"StopTimeout":"x"})"}) {
    EXPECT_EQ(grace(none), default_grace) << none;
  }
  for (const std::string endless :
       {R"({"StopTimeout":-1})", R"({"StopTimeout":18446744073709551615})"}) {
    EXPECT_EQ(grace(endless), limits::longest_grace) << endless;
  }
  stop.timeout = 3;
  EXPECT_EQ(grace(R"({"StopTimeout":60})"), std::chrono::seconds(3));
}

TEST(Actions, filters_are_taken_as_object_or_as_docker_writes_them) {
  for (const std::string_view text :
       {R"({"action":"list-containers","filters":{"label":["a=b"]}})",
        R"({"action":"list-containers","filters":"{\"label\":[\"a=b\"]}"})"}) {
    const auto action = decode_action(text, ActionOrigin::client);
    ASSERT_TRUE(action);
    EXPECT_EQ(std::get<ListAction>(*action).filters, R"({"label":["a=b"]})");
  }
}

}  // namespace
}  // namespace dockherd::agent
