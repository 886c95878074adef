#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/services/task_body.hpp"
#include "agent/controllers/services/task_socket.hpp"
#include "model/file_bundle.hpp"

namespace dockherd::agent {
namespace {

TEST(FileBundle, gives_its_files_back_and_none_that_lead_out_of_its_folder) {
  using Kind = ArchivedFile::Kind;
  const ArchivedFile top{"", "", 0755, 0, 0, Kind::folder},
      link{"out", "/etc", 0777, 0, 0, Kind::link};
  const std::string bundle =
      model::bundle_of({top, {"a", std::string("x\0\n", 3), 0640, 33, 34}, link});
  EXPECT_EQ(model::bundle_of(model::files_in_bundle(bundle).value()), bundle);
  for (const char* name : {"../a", "/a", "b/a", "out/passwd", "out", "..", ""})
    EXPECT_FALSE(model::files_in_bundle(model::bundle_of({top, link, {name, "x"}}))) << name;
  EXPECT_FALSE(model::files_in_bundle(model::bundle_of({{"", "/etc", 0777, 0, 0, Kind::link}})));
  EXPECT_FALSE(model::files_in_bundle(bundle.substr(0, bundle.size() - 1)));
}

TEST(TaskSocket, takes_the_place_of_docker_sock_in_both_kinds_of_mounts) {
  json body = json::parse(R"({"HostConfig": {"Binds": ["/var/run/docker.sock:/a:ro", "/srv:/srv"],
      "Mounts": [{"Type": "bind", "Source": "/run/docker.sock", "Target": "/b"}]}})");
  EXPECT_EQ(json(take_socket_mounts(body, "/run/own.sock")), json::parse(R"([
      {"Type": "bind", "Source": "/run/own.sock", "Target": "/b", "ReadOnly": false},
      {"Type": "bind", "Source": "/run/own.sock", "Target": "/a", "ReadOnly": true}])"));
  EXPECT_EQ(body, json::parse(R"({"HostConfig": {"Binds": ["/srv:/srv"], "Mounts": []}})"));
}

TEST(TaskHealth, is_checked_often_until_the_first_interval_is_over) {
  const auto checked = [](const char* own, const char* images) {
    json body{{"Healthcheck", json::parse(own)}};
    check_health_early(body, {{"Config", {{"Healthcheck", json::parse(images)}}}});
    return body["Healthcheck"];
  };
  EXPECT_EQ(checked("null", R"({"Test": ["CMD", "true"]})"),
            json::parse(R"({"StartPeriod": 30000000000, "StartInterval": 1000000000})"));
  EXPECT_EQ(
      checked(R"({"Interval": 2000000000})", R"({"Test": ["CMD", "true"], "StartPeriod": 9})"),
      json::parse(R"({"Interval": 2000000000, "StartInterval": 250000000})"));
  EXPECT_TRUE(checked("null", "null").is_null());
  EXPECT_TRUE(checked("null", R"({"Test": ["CMD", "true"], "StartInterval": 7})").is_null());
  EXPECT_EQ(checked(R"({"Test": ["NONE"]})", R"({"Test": ["CMD", "true"]})").size(), 1u);
}

}  // namespace
}  // namespace dockherd::agent
