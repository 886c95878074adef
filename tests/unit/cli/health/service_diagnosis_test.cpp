#include "cli/health/service_diagnosis.hpp"

#include <gmock/gmock.h>

namespace dockherd::cli {
namespace {

TEST(ServiceDiagnosis, names_a_failing_task_and_a_completed_one_whose_volume_is_unused) {
  const json services = json::parse(R"([{"ID": "1", "Spec": {"Name": "db"}}])");
  json tasks = json::parse(R"([{
    "ServiceID": "1", "DesiredState": "running", "Status": {"State": "rejected", "Err": "no image"},
    "Spec": {"RestartPolicy": {"Condition": "on-failure"},
             "ContainerSpec": {"Mounts": [{"Type": "volume", "Source": "rows"}]}}}])");
  EXPECT_EQ(check_tasks(services, tasks).at(0).text, "a task of db is not running: no image");
  tasks[0]["Status"] = {{"State", "complete"}};
  EXPECT_EQ(check_tasks(services, tasks).at(0).verdict, Verdict::warning);
  json user = tasks[0];
  user.update({{"ServiceID", "2"}, {"Status", {{"State", "running"}}}});
  tasks.push_back(user);
  EXPECT_TRUE(check_tasks(services, tasks).empty());
}

}  // namespace
}  // namespace dockherd::cli
