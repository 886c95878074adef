#include "agent/controllers/services/service_spec.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/services/task_body.hpp"
#include "tests/unit/agent/controllers/services/planned_service.hpp"

namespace dockherd::agent {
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
       "is not among its members"},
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

TEST(ServiceRegistry, is_the_host_in_the_image_s_name) {
  EXPECT_EQ(registry_of("shop:1.2"), "docker.io");
  EXPECT_EQ(registry_of("team/shop"), "docker.io");
  EXPECT_EQ(registry_of("registry.example.org:5000/team/shop"), "registry.example.org:5000");
  EXPECT_EQ(registry_of("localhost/shop"), "localhost");
}

TEST(Constraints, are_about_a_host_s_name_address_platform_and_labels) {
  ServiceHost host;
  host.name = "h1";
  host.address = "10.0.0.5";
  host.architecture = "x86_64";
  host.labels["Zone"] = "east";
  host.engine_labels["disk"] = "ssd";
  const auto is_met = [&host](const char* text) {
    return read_constraint(text).value().is_met_by(host);
  };
  for (const char* text : {"node.hostname == H1", "node.labels.Zone==EAST", "node.labels.gpu!=yes",
                           "engine.labels.disk==ssd", "node.ip==10.0.0.0/24",
                           "node.platform.arch==amd64", "node.role==worker", "node.role!=manager"})
    EXPECT_TRUE(is_met(text)) << text;
  for (const char* text : {"node.hostname!=h1", "node.labels.zone==east", "node.labels.disk==ssd",
                           "node.ip==10.0.1.0/24"})
    EXPECT_FALSE(is_met(text)) << text;
}

TEST(ServicePorts, are_chosen_once_and_belong_to_one_service) {
  const json spec =
      json::parse(R"({"EndpointSpec": {"Ports": [{"TargetPort": 80, "Protocol": "tcp"},
      {"TargetPort": 81, "PublishedPort": 8081, "Protocol": "tcp"}]}})");
  json ports = ports_of(spec, json(), {}).value();
  EXPECT_GE(ports[0]["PublishedPort"], 30'000);
  EXPECT_NE(ports_of(spec, json(), {{port_name(ports[0]), "service a"}}).value()[0], ports[0]);
  ports[0]["PublishedPort"] = 30'123;
  EXPECT_EQ(ports_of(spec, ports, {}).value(), ports);
  EXPECT_EQ(ports_of(spec, ports, {{"8081/tcp", "service a"}}).error().message,
            "port 8081/tcp is already in use by service a as an ingress port");
}

TEST(TaskBody, has_the_specification_in_the_words_of_a_container) {
  PlannedService web(R"({"Labels": {"dockherd.http": "shop.example.org", "tier": "front"},
      "EndpointSpec": {"Ports": [{"TargetPort": 80, "PublishedPort": 8080}, {"TargetPort": 53, "PublishedPort": 53, "Protocol": "udp", "PublishMode": "host"}]},
      "TaskTemplate": {"Resources": {"Limits": {"MemoryBytes": 100, "NanoCPUs": 5}, "SwapBytes": 20},
        "ContainerSpec": {"Command": ["sh"], "Args": ["-c", ""], "Hosts": ["10.0.0.5 db store"], "StopGracePeriod": 1500000000,
          "Env": ["AT={{ .Node.Hostname }}.{{.Task.Slot}}", "TIER={{index .Service.Labels \"tier\"}}"],
          "Privileges": {"NoNewPrivileges": true}}}})");
  web.plan();
  json body = service_task_body({web.service, web.service.tasks.front(), web.hosts["a"]},
                                settings_of(web.service.spec));
  EXPECT_EQ(body["Labels"]["dockherd.http"], "shop.example.org");
  EXPECT_EQ(body["Labels"]["dockherd.service.ports"], "8080:80/tcp");
  EXPECT_FALSE(body["Labels"].contains("tier"));
  body.erase("Labels");
  EXPECT_EQ(
      body,
      json::parse(
          R"({"Image": "shop:1", "Entrypoint": ["sh"], "Cmd": ["-c", ""], "Env": ["AT=a.1", "TIER=front"],
      "StopTimeout": 2, "ExposedPorts": {"80/tcp": {}, "53/udp": {}},
      "HostConfig": {"Memory": 100, "MemorySwap": 120, "NanoCpus": 5, "ExtraHosts": ["db:10.0.0.5", "store:10.0.0.5"],
        "SecurityOpt": ["no-new-privileges"], "NetworkMode": "dockherd-ingress", "PortBindings": {"53/udp": [{"HostPort": "53"}]}}})"));

  const json options{{"Subpath", "bin"}};
  web.service.revisions.at(web.service.revision)
      .task["ContainerSpec"]["Mounts"]
      .push_back({{"Type", "image"},
                  {"Source", "tools"},
                  {"Target", "/tools"},
                  {"ImageOptions", options}});
  body = service_task_body({web.service, web.service.tasks.front(), web.hosts["a"]},
                           settings_of(web.service.spec));
  EXPECT_EQ(body["HostConfig"]["Mounts"][0]["ImageOptions"], options);
}

}  // namespace
}  // namespace dockherd::agent
