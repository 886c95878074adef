#include "agent/controllers/services/volume_rivals.hpp"

#include <gtest/gtest.h>

#include "base/project_labels.hpp"
#include "tests/unit/agent/controllers/services/planned_service.hpp"

namespace dockherd::agent {
namespace {

Service database_on(const std::string& volume, const char* command = "postgres",
                    json labels = json::object()) {
  labels.emplace(stack_label, "shop");
  json patch{{"Labels", labels}};
  patch["Mode"]["Replicated"]["Replicas"] = 1;
  json& container = patch["TaskTemplate"]["ContainerSpec"];
  container["Args"] = json::array({command});
  container["Mounts"][0] = {{"Type", "volume"}, {"Source", volume}, {"Target", "/data"}};
  PlannedService planned(patch.dump().c_str());
  planned.settle();
  return planned.service;
}

bool is_in_the_way(const Service& rival, const Service& starting) {
  VolumeRivals rivals;
  if (VolumeRivals::may_be_one(rival)) rivals.add(rival, rival.tasks.front());
  return rivals.rival_of(starting, starting.tasks.front()) != nullptr;
}

TEST(VolumeRivals, a_removed_service_holds_up_only_its_own_volume_and_project) {
  Service old = database_on("rows");
  EXPECT_FALSE(is_in_the_way(old, database_on("rows")));
  old.is_removed = true;
  EXPECT_TRUE(is_in_the_way(old, database_on("rows")));
  EXPECT_FALSE(is_in_the_way(old, database_on("other")));
  EXPECT_FALSE(is_in_the_way(old, database_on("rows", "postgres", {{stack_label, "blog"}})));
}

TEST(VolumeRivals, a_one_off_command_is_in_the_way_only_as_a_second_server) {
  const json one_off{{model::one_off_extension, "web"}};
  EXPECT_TRUE(is_in_the_way(database_on("rows", "postgres", one_off), database_on("rows")));
  EXPECT_FALSE(is_in_the_way(database_on("rows", "psql", one_off), database_on("rows")));
}

}  // namespace
}  // namespace dockherd::agent
