#include "agent/actions/run_options.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {

namespace {

using testing::HasSubstr;

Result<json> applied(const std::string& request, const std::string& body = "{}") {
  const json document = json::parse(request);
  const JsonReader reader(document);
  const auto options = reader.result(read_run_options(reader));
  if (!options) return options.error();
  json made = json::parse(body);
  if (auto done = apply_run_options(*options, made); !done) return done.error();
  return made;
}

TEST(RunOptions, ports_are_written_as_dockers_publish_option) {
  const struct {
    std::string text;
    std::string port;
    std::string bindings;
  } cases[] = {
      {"8080:80", "80/tcp", R"([{"HostIp":"","HostPort":"8080"}])"},
      {"80", "80/tcp", R"([{"HostIp":"","HostPort":""}])"},
      {"127.0.0.1:53:53/udp", "53/udp", R"([{"HostIp":"127.0.0.1","HostPort":"53"}])"},
      {"127.0.0.1::80", "80/tcp", R"([{"HostIp":"127.0.0.1","HostPort":""}])"},
      {"[::1]:80:8080", "8080/tcp", R"([{"HostIp":"::1","HostPort":"80"}])"},
      {"8000-8010:80", "80/tcp", R"([{"HostIp":"","HostPort":"8000-8010"}])"},
      {"9000-9002:90-92", "92/tcp", R"([{"HostIp":"","HostPort":"9002"}])"},
  };
  for (const auto& [text, port, bindings] : cases) {
    const auto body = applied(R"({"ports":[")" + text + R"("]})");
    ASSERT_TRUE(body) << text;
    EXPECT_EQ((*body)["HostConfig"]["PortBindings"][port], json::parse(bindings)) << text;
    EXPECT_TRUE((*body)["ExposedPorts"].contains(port)) << text;
  }
}

TEST(RunOptions, what_is_not_understood_names_the_field_and_what_it_expects) {
  const struct {
    std::string request;
    std::string field;
  } cases[] = {
      {R"({"ports":["web"]})", "ports"},
      {R"({"ports":["80:80:80:80"]})", "ports"},
      {R"({"ports":["8080:0"]})", "ports"},
      {R"({"ports":["70000:80"]})", "ports"},
      {R"({"ports":["80/http"]})", "ports"},
      {R"({"ports":["1-3:1-2"]})", "ports"},
      {R"({"ports":["1-65535","1-65535/udp"]})", "ports"},
      {R"({"ports":"8080:80"})", "ports"},
      {R"({"volumes":["data:lib"]})", "volumes"},
      {R"({"volumes":[":/lib"]})", "volumes"},
      {R"({"volumes":[""]})", "volumes"},
      {R"({"memory":"much"})", "memory"},
      {R"({"memory":-1})", "memory"},
      {R"({"memory":"0"})", "memory"},
      {R"({"cpus":0})", "cpus"},
      {R"({"cpus":"two"})", "cpus"},
      {R"({"restart":"sometimes"})", "restart"},
      {R"({"restart":"always:3"})", "restart"},
      {R"({"restart":""})", "restart"},
      {R"({"network":""})", "network"},
      {R"({"host":7})", "host"},
  };
  for (const auto& [request, field] : cases) {
    const auto body = applied(request);
    ASSERT_FALSE(body) << request;
    EXPECT_EQ(body.error().code, errc::bad_request) << request;
    EXPECT_EQ(body.error().field, field) << request;
    EXPECT_THAT(body.error().message, HasSubstr(field + " must be")) << request;
  }
}

TEST(RunOptions, ports_and_volumes_take_the_place_of_the_templates_own) {
  const auto body = applied(R"({"ports":["9090:80","9443:443"],"volumes":["mine:/data","/cache"]})",
                            R"({"HostConfig":{
    "PortBindings":{"80/tcp":[{"HostPort":"8080"}],"53/udp":[{"HostPort":"53"}]},
    "Binds":["theirs:/data:ro","/srv:/srv"],
    "Mounts":[{"Type":"volume","Source":"old","Target":"/cache"},
              {"Type":"volume","Source":"kept","Target":"/kept"}]}})");
  ASSERT_TRUE(body) << body.error().message;
  const json& host_config = (*body)["HostConfig"];
  EXPECT_EQ(host_config["PortBindings"]["80/tcp"].size(), 1u);
  EXPECT_EQ(host_config["PortBindings"]["80/tcp"][0]["HostPort"], "9090");
  EXPECT_EQ(host_config["PortBindings"]["53/udp"][0]["HostPort"], "53");
  EXPECT_EQ(host_config["Binds"], json::parse(R"(["/srv:/srv","mine:/data"])"));
  EXPECT_EQ(host_config["Mounts"].size(), 1u);
  EXPECT_EQ(host_config["Mounts"][0]["Source"], "kept");
  EXPECT_TRUE((*body)["Volumes"].contains("/cache"));
}

TEST(RunOptions, limits_restart_network_and_host_are_dockers_own_members) {
  const auto body = applied(
      R"({"memory":"512m","cpus":"1.5","restart":"on-failure:3","network":"shop","host":"host2"})",
      R"({"hostconfig":{"memory":1},"NetworkingConfig":{"EndpointsConfig":{"old":{}}}})");
  ASSERT_TRUE(body) << body.error().message;
  // The template's own spelling is kept: the daemon takes any, and two would be one too many.
  EXPECT_FALSE(body->contains("HostConfig"));
  const json& host_config = (*body)["hostconfig"];
  EXPECT_EQ(host_config["memory"], 512 << 20);
  EXPECT_FALSE(host_config.contains("Memory"));
  EXPECT_EQ(host_config["NanoCpus"], 1'500'000'000);
  EXPECT_EQ(host_config["RestartPolicy"],
            json::parse(R"({"Name":"on-failure","MaximumRetryCount":3})"));
  EXPECT_EQ(host_config["NetworkMode"], "shop");
  EXPECT_TRUE((*body)["NetworkingConfig"].empty());
  EXPECT_EQ((*body)["Env"], json::parse(R"(["constraint:node==host2"])"));
  EXPECT_EQ(*applied("{}", R"({"HostConfig":null})"), json::parse(R"({"HostConfig":null})"));
}

TEST(RunOptions, a_part_of_the_body_with_another_type_is_named) {
  const auto body = applied(R"({"memory":"1g"})", R"({"HostConfig":[]})");
  ASSERT_FALSE(body);
  EXPECT_EQ(body.error().field, "HostConfig");
}

}  // namespace

}  // namespace dockherd::agent
