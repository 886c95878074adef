#include "model/spec_validation.hpp"

#include <gmock/gmock.h>

namespace dockherd::model {
namespace {

TEST(ServiceSpec, is_read_in_any_case_and_stored_in_docker_s) {
  const auto spec = read_service_spec(
      json::parse(R"({"name": "web", "mode": {"replicated": {"replicas": 2}}, "Other": 1,
      "tasktemplate": {"containerspec": {"image": "shop", "env": null}}, "Networks": [{"Target": "n"}]})"));
  EXPECT_EQ(spec.value(),
            json::parse(R"({"Name": "web", "Labels": {}, "Mode": {"Replicated": {"Replicas": 2}},
      "EndpointSpec": {"Mode": "vip"}, "TaskTemplate": {"ContainerSpec": {"Image": "shop", "Isolation": "default"},
      "ForceUpdate": 0, "Runtime": "container", "Networks": [{"Target": "n"}]}})"));
}

TEST(ServiceSpec, is_refused_with_the_member_and_what_is_expected) {
  const std::vector<std::pair<const char*, const char*>> cases{
      {R"({"Name": "a.b"})", "Name must be up to 63"},
      {R"({"Mode": {"Replicated": {"Replicas": -1}}})",
       "Mode.Replicated.Replicas must be a whole number that is not negative, got -1"},
      {R"({"Mode": {"Replicated": {"Replicas": 18446744073709551615}}})",
       "Replicas must be a whole number"},
      {R"({"Mode": {"Replicated": {"Replicas": 2001}}})", "at most 2000"},
      {R"({"Mode": {"ReplicatedJob": {"TotalCompletions": 2001}}})", "dockherd job run"},
      {R"({"Labels": {"dockherd.service.container": "{\"HostConfig\": {\"Privilegd\": true}}"}})",
       "is not a known field"},
      {R"({"Labels": {"dockherd.service.depend-on": "db"}})", "did you mean"},
      {R"({"Labels": {"a": 1}})", "Labels.a must be a string"},
      {R"({"UpdateConfig": {"Order": "start-frist"}})", "did you mean \"start-first\""},
      {R"({"EndpointSpec": {"Ports": [{"TargetPort": 0}]}})", "TargetPort must be from 1 to 65535"},
      {R"({"EndpointSpec": {"Ports": [null]}})", "Ports[0] must be an object"},
      {R"({"TaskTemplate": {"ContainerSpec": {"Image": null}}})",
       "Image must be the name of an image"},
      {R"({"TaskTemplate": {"ContainerSpec": {"Env": ["A={{.Task.Slut}}"]}}})",
       "may have only placeholders"},
      {R"({"TaskTemplate": {"ContainerSpec": {"Secrets": [{"File": {"Name": "a", "UID": "www"}}]}}})",
       "UID must be a number"},
      {R"({"TaskTemplate": {"Placement": {"Constraints": ["node.hostnme==a"]}}})",
       "did you mean \"node.hostname\""},
      {R"({"TaskTemplate": {"Placement": {"Constraints": ["node.role=manager"]}}})",
       "must be KEY==VALUE"}};
  for (const auto& [patch, error] : cases) {
    json body = json::parse(R"({"TaskTemplate": {"ContainerSpec": {"Image": "shop"}}})");
    body.merge_patch(json::parse(patch));
    const auto spec = read_service_spec(body);
    ASSERT_FALSE(spec) << patch;
    EXPECT_THAT(spec.error().message, testing::HasSubstr(error));
  }
}

TEST(ServiceSpec, limits_what_its_placeholders_and_files_would_multiply) {
  json body = json::parse(R"({"TaskTemplate": {"ContainerSpec": {"Image": "shop"}}})"),
       with_files = body;
  body["Labels"]["a"] = std::string(10'000, 'x');
  for (int count = 1; count <= 251; ++count) {
    body["TaskTemplate"]["ContainerSpec"]["Env"].push_back(R"(A={{index .Service.Labels "a"}})");
    with_files["TaskTemplate"]["ContainerSpec"]["Configs"].push_back(
        {{"File", {{"Name", std::to_string(count)}}}});
    if (count == 10) {
      EXPECT_TRUE(read_service_spec(body) && read_service_spec(with_files));
    }
  }
  EXPECT_FALSE(read_service_spec(body));
  EXPECT_FALSE(read_service_spec(with_files));
}

}  // namespace
}  // namespace dockherd::model
