#include <gmock/gmock.h>

#include "agent/controllers/services/log_rotation.hpp"
#include "tests/unit/agent/controllers/services/planned_service.hpp"

namespace dockherd::agent {
namespace {

TEST(TaskLogRotation, is_added_only_where_nobody_has_set_a_size) {
  const auto config_for = [](const char* asked, const LogDefaults& defaults) {
    json body{{"HostConfig", {{"LogConfig", json::parse(asked)}}}};
    add_log_rotation(body, defaults);
    return dump_json(body["HostConfig"]["LogConfig"]);
  };
  const std::string rotated = R"({"Config":{"max-file":"3","max-size":"10m"},"Type":"json-file"})";
  EXPECT_EQ(config_for("null", {"json-file"}), rotated);
  EXPECT_EQ(config_for(R"({"Type": "json-file"})", {"journald"}), rotated);
  EXPECT_EQ(config_for("null", {"json-file", false, true}),
            R"({"Config":{"max-size":"10m"},"Type":"json-file"})");
  EXPECT_EQ(config_for("null", {"json-file", true}), "null");
  EXPECT_EQ(config_for("null", {"local"}), "null");
  for (const char* own : {R"({"Type":"syslog"})", R"({"Config":{"max-size":"1g"}})"})
    EXPECT_EQ(config_for(own, {"json-file"}), own);
}

TEST(FullDisks, get_no_task_unless_a_running_slot_has_no_other_host) {
  PlannedService planned(R"({"Mode": {"Replicated": {"Replicas": 2}}})");
  planned.hosts["a"].is_disk_full = planned.hosts["b"].is_disk_full = true;
  planned.settle();
  EXPECT_THAT(planned.tasks(), testing::ElementsAre("c shop:1", "c shop:1"));
  planned.hosts["c"].is_disk_full = true;
  planned.change(R"({"Mode": {"Replicated": {"Replicas": 3}}})");
  planned.settle();
  EXPECT_THAT(planned.newest().error, testing::HasSubstr("its disk is nearly full"));
  planned.change(R"({"Mode": {"Replicated": {"Replicas": 2}},
                     "TaskTemplate": {"ContainerSpec": {"Image": "shop:2"}}})");
  planned.settle();
  EXPECT_THAT(planned.tasks(), testing::Each(testing::MatchesRegex("[abc] shop:2")));
}

}  // namespace
}  // namespace dockherd::agent
