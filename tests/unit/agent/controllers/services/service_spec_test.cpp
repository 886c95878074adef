#include "model/spec_validation.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/services/host_match.hpp"
#include "agent/controllers/services/task_body.hpp"
#include "tests/unit/agent/controllers/services/planned_service.hpp"

namespace dockherd::agent {
namespace {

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
    return meets_constraint(host, model::read_constraint(text).value());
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
  const model::ServiceSpec spec(
      json::parse(R"({"EndpointSpec": {"Ports": [{"TargetPort": 80, "Protocol": "tcp"},
      {"TargetPort": 81, "PublishedPort": 8081, "Protocol": "tcp"}]}})"));
  auto ports = ports_of(spec, {}, {}).value();
  EXPECT_GE(ports[0].published, 30'000U);
  EXPECT_NE(ports_of(spec, {}, {{ports[0].published_name(), "service a"}}).value()[0], ports[0]);
  ports[0].published = 30'123;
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
                                web.service.spec.settings);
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
      .task.body["ContainerSpec"]["Mounts"]
      .push_back({{"Type", "image"},
                  {"Source", "tools"},
                  {"Target", "/tools"},
                  {"ImageOptions", options}});
  body = service_task_body({web.service, web.service.tasks.front(), web.hosts["a"]},
                           web.service.spec.settings);
  EXPECT_EQ(body["HostConfig"]["Mounts"][0]["ImageOptions"], options);
}

}  // namespace
}  // namespace dockherd::agent
