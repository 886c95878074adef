#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/containers/service_progress.hpp"
#include "cli/projects/image_build.hpp"
#include "cli/projects/seed_changes.hpp"

namespace dockherd::cli {
namespace {

using testing::ElementsAre;

TEST(SeedChanges, are_the_files_that_differ_from_the_last_copy) {
  using Kind = ArchivedFile::Kind;
  const ArchivedFile top{"", "", 0755, 0, 0, Kind::folder};
  const SeedChanges first = seed_changes({{top, {"a", "1"}, {"b", "1"}, {"c", "1"}}, "./data"}, {},
                                         SeedScope::new_volume);
  EXPECT_EQ(first.written.size(), 4u);
  const SeedChanges second =
      seed_changes({{top, {"a", "1"}, {"b", "2"}}, "./data"}, first.manifest, SeedScope::changes);
  ASSERT_EQ(second.written.size(), 1u);
  EXPECT_EQ(second.written[0].name, "b");
  EXPECT_THAT(second.removed, ElementsAre("c"));
  EXPECT_TRUE(seed_changes({{top}, "./data"}, first.manifest, SeedScope::changes).empty());
  for (const char* known : {"1", "2"})
    EXPECT_FALSE(is_changed_by_container("b", known, first.manifest, second));
  EXPECT_TRUE(is_changed_by_container("b", "3", first.manifest, second));
}

TEST(BuildArguments, are_those_of_the_docker_command) {
  BuildOrder order;
  order.image = "shop-web";
  order.build =
      json::parse(R"({"context": "/shop", "dockerfile": "web/Dockerfile", "target": "prod",
      "args": {"A": "1 2"}, "no_cache": true, "secrets": [{"source": "npm"}], "extra_hosts": ["db=::1"]})");
  order.secrets = json::parse(R"({"npm": {"file": "/shop/npmrc"}})");
  EXPECT_THAT(build_arguments(order),
              ElementsAre("--tag=shop-web", "--file=/shop/web/Dockerfile", "--target=prod",
                          "--no-cache=true", "--build-arg=A=1 2", "--add-host=db:::1",
                          "--secret=id=npm,src=/shop/npmrc", "--", "/shop"));
}

TEST(ServiceProgressTest, has_failed_only_when_nothing_more_is_tried) {
  using State = ServiceProgress::State;
  json service =
      json::parse(R"({"Spec": {"Mode": {"Replicated": {"Replicas": 1}}}, "ServiceStatus": {}})");
  json task = json::parse(
      R"({"Slot": 1, "DesiredState": "running", "Status": {"State": "failed", "Err": "exit 3"}})");
  const auto progress = [&] { return progress_of(service, std::vector<json>(1, task)); };
  EXPECT_EQ(progress().state, State::under_way);
  EXPECT_EQ(progress().text(), "0 of 1 running: exit 3");
  task["DesiredState"] = "shutdown";
  EXPECT_EQ(progress().state, State::failed);
  service["ServiceStatus"]["RunningTasks"] = 1;
  service["UpdateStatus"]["State"] = "rollback_completed";
  EXPECT_EQ(progress().state, State::settled);
  EXPECT_TRUE(progress().is_rolled_back);
  service["UpdateStatus"]["State"] = "updating";
  EXPECT_EQ(progress().state, State::under_way);
}

TEST(ServiceProgressTest, a_service_with_a_route_has_failed_when_it_exits_with_0) {
  json service = json::parse(
      R"({"Spec": {"Mode": {"Replicated": {"Replicas": 1}}}, "ServiceStatus": {"CompletedTasks": 1}})");
  EXPECT_EQ(progress_of(service, {}).state, ServiceProgress::State::settled);
  service["Spec"]["Labels"]["dockherd.http"] = "shop.example.org";
  EXPECT_EQ(progress_of(service, {}).state, ServiceProgress::State::failed);
}

TEST(PresentTasks, pass_over_a_newer_task_that_a_rollback_stops) {
  std::vector<json> tasks = json::parse(R"([
      {"ID": "old", "Slot": 1, "DesiredState": "running", "Status": {"State": "running"}},
      {"ID": "new", "Slot": 1, "DesiredState": "shutdown", "Status": {"State": "running"}}])");
  const auto present = [&] { return present_tasks(tasks).at(0)["ID"]; };
  EXPECT_EQ(present(), "old");
  tasks[0]["DesiredState"] = "shutdown";
  tasks[1]["Status"]["State"] = "failed";
  EXPECT_EQ(present(), "old");
  tasks[0]["Status"]["State"] = "shutdown";
  EXPECT_EQ(present(), "new");
}

}  // namespace
}  // namespace dockherd::cli
