// A task's container is created once, however late the daemon reports it. A second create would
// fail on the name, and the task would be stopped and given to another host.
#include <gtest/gtest.h>

#include "tests/sim/swarm_simulation.hpp"

namespace dockherd::sim {

namespace {

class TaskCreation : public testing::Test {
 protected:
  /// Deploys one replica. The daemon takes `list_time` for each list of single containers.
  void expect_one_create(const json& spec, std::chrono::microseconds list_time) {
    docker_.intercept = [this, list_time](const docker_client::DockerRequest& request) {
      if (request.target.starts_with("/containers/create?name=worker.") && ++creates_ == 1)
        docker_.lose_next_answers(lost_answers_, fakes::LostAnswer::broken);
      const bool is_list = request.own_look && request.target.contains("filters=");
      docker_.settings().call =
          is_list ? fakes::LatencyRange{list_time, list_time} : fakes::FakeDockerSettings().call;
      return std::nullopt;
    };
    ASSERT_TRUE(simulation_.deploy(simulation_.world.any_host(), "worker", 1, spec));
    simulation_.world.time.run_for(60s);
    EXPECT_EQ(creates_, 1);
    EXPECT_EQ(simulation_.copies_of("worker").size(), 1u);
  }

  int creates_ = 0, lost_answers_ = 0;
  SwarmSimulation simulation_{1, 1};
  fakes::FakeDocker& docker_ = simulation_.world.any_host().process().docker();
};

/// A singleton is started in a later step, so only the create makes the agent ask for a list.
TEST_F(TaskCreation, happens_once_when_the_event_arrives_during_the_list) {
  docker_.settings().event = {20ms, 20ms};
  expect_one_create({{"Labels", {{singleton_label, "true"}}}}, 50ms);
}

TEST_F(TaskCreation, happens_once_when_the_list_takes_seconds) {
  expect_one_create(json::object(), 8s);
}

TEST_F(TaskCreation, happens_once_when_the_answer_is_lost_and_the_list_takes_seconds) {
  docker_.settings().event = {50us, 50us};
  lost_answers_ = 1;
  expect_one_create(json::object(), 8s);
}

}  // namespace

}  // namespace dockherd::sim
