#include "docker_client/create_body.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::docker_client {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

json body_of(const char* text) {
  return json::parse(text);
}

TEST(CreateBody, what_daemons_take_is_good) {
  for (
      const char* text : {
          "{}",
          R"({"Image": "a", "Cmd": "sleep 5", "Entrypoint": ["a"], "Env": null, "StopTimeout": 5})",
          R"({"image": "a", "hostconfig": {"MEMORY": 67108864, "PidsLimit": -1, "Init": true}})",
          R"({"ExposedPorts": {"80/tcp": {}}, "HostConfig":
               {"PortBindings": {"80/tcp": [{"HostPort": "80"}]}, "ConsoleSize": [24, 80]}})",
          R"({"HostConfig": {"Mounts": [{"Type": "tmpfs", "TmpfsOptions": {"Mode": 1777}}],
                              "Ulimits": [{"Name": "nofile", "Soft": 1, "Hard": 2}]}})",
          R"({"NetworkingConfig": {"EndpointsConfig": {"shop": {"Aliases": ["a"]}, "b": null}}})",
      }) {
    const auto remarks = check_create_body(body_of(text));
    ASSERT_TRUE(remarks) << text << ": " << remarks.error().message;
    EXPECT_THAT(*remarks, ElementsAre()) << text;
  }
}

TEST(CreateBody, a_type_that_no_daemon_takes_is_refused_by_its_place) {
  const struct {
    const char* text;
    const char* place;
    const char* said;
  } cases[] = {
      {R"({"Image": 5})", "Image", "a string, got the number 5"},
      {R"({"Env": {"A": "b"}})", "Env", "a list of strings, got an object"},
      {R"({"Env": ["A=b", 5]})", "Env[1]", "a string"},
      {R"({"Labels": {"a": 1}})", "Labels.a", "a string"},
      {R"({"Tty": "true"})", "Tty", "true or false, got \"true\""},
      {R"({"HostConfig": {"Memory": "64m"}})", "HostConfig.Memory", "of bytes, got \"64m\""},
      {R"({"HostConfig": {"Memory": 64.0}})", "HostConfig.Memory", "the fraction"},
      {R"({"HostConfig": {"VolumesFrom": ""}})", "HostConfig.VolumesFrom", "a list of strings"},
      {R"({"HostConfig": {"BlkioWeight": 70000}})", "HostConfig.BlkioWeight", "65535"},
      {R"({"HostConfig": {"Mounts": {"Type": "bind"}}})", "HostConfig.Mounts", "a list of objects"},
      {R"({"HostConfig": {"PortBindings": {"80/tcp": [{"HostPort": 80}]}}})",
       "HostConfig.PortBindings.80/tcp[0].HostPort", "a string, got the number 80"},
      {R"({"Healthcheck": {"Interval": "30s"}})", "Healthcheck.Interval", "nanoseconds"},
      {"[]", "", "the body must be an object"},
  };
  for (const auto& [text, place, said] : cases) {
    const auto checked = check_create_body(body_of(text));
    ASSERT_FALSE(checked) << text;
    EXPECT_EQ(checked.error().code, errc::bad_request);
    EXPECT_EQ(checked.error().field, place);
    EXPECT_THAT(checked.error().message, HasSubstr(said));
  }
}

TEST(CreateBody, what_daemons_pass_over_is_said_with_what_was_meant) {
  const struct {
    const char* text;
    const char* said;
  } cases[] = {
      {R"({"Imge": "a"})", R"("Imge" means nothing to Docker (did you mean "Image"?))"},
      {R"({"HostConfig": {"memry": 1}})",
       R"("HostConfig.memry" means nothing to Docker (did you mean "Memory"?))"},
      {R"({"Memory": "64m"})",
       R"("Memory" means nothing to Docker there (it belongs into "HostConfig"))"},
      {R"({"HostConfig": {"Env": []}})",
       R"("HostConfig.Env" means nothing to Docker there (it belongs beside "HostConfig"))"},
      {R"({"maintainer": "ann"})", R"("maintainer" means nothing to Docker)"},
  };
  for (const auto& [text, said] : cases) {
    const auto remarks = check_create_body(body_of(text));
    ASSERT_TRUE(remarks) << text;
    EXPECT_THAT(*remarks, ElementsAre(said));
  }
}

}  // namespace
}  // namespace dockherd::docker_client
