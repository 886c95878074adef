#include "agent/controllers/services/task_plan.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;

class TaskPlanTest : public testing::Test {
 protected:
  TaskPlanTest() {
    container.id = "c1";
    container.name = sight.name;
  }

  /// The container is in that state now; empty: there is none.
  TaskStep step_when(const char* state, Duration later = {}) {
    container.state = state;
    sight.container = container.state.empty() ? nullptr : &container;
    sight.now += later;
    return plan_task(sight, memory).step;
  }

  ServiceTask task;
  model::RestartPolicy restart;
  TaskContainer container;
  TaskSight sight{task, restart, "web.1.id"};
  TaskMemory memory;
};

TEST_F(TaskPlanTest, fetches_the_image_and_creates_when_the_record_says_so) {
  task.desired = DesiredState::ready;
  EXPECT_EQ(step_when(""), TaskStep::prepare);
  memory.note_done(TaskStep::prepare, sight.now);
  EXPECT_EQ(step_when(""), TaskStep::none);
  EXPECT_EQ(memory.report.state, "ready");
  task.desired = DesiredState::running;
  sight.is_sure = false;
  EXPECT_EQ(step_when(""), TaskStep::none);
  sight.is_sure = true;
  EXPECT_EQ(step_when(""), TaskStep::create);
}

TEST_F(TaskPlanTest, a_conflict_with_its_own_name_is_a_rejection_only_if_it_lasts) {
  const auto state_after = [this](const char* message) {
    memory.note_failed(TaskStep::create, Error(errc::docker_refused, message), {message});
    EXPECT_EQ(step_when(""), TaskStep::create);
    return memory.report.state;
  };
  const char* const conflict =
      R"(Conflict. The container name "/web.1.id" is already in use by container "c1".)";
  memory.note_done(TaskStep::prepare, sight.now);
  EXPECT_EQ(state_after("invalid mount config"), "rejected");
  for (int attempt = 0; attempt < 30; ++attempt) ASSERT_EQ(state_after(conflict), "preparing");
  EXPECT_EQ(state_after(conflict), "rejected");
  memory.note_done(TaskStep::create, sight.now);
  EXPECT_EQ(state_after(conflict), "preparing");
}

TEST_F(TaskPlanTest, restarts_after_its_delay_as_often_as_it_may) {
  restart.max_attempts = 1;
  container.exit_code = 3;
  step_when("running");
  EXPECT_EQ(step_when("exited", 7s), TaskStep::none);
  EXPECT_EQ(memory.report.first_failure_after, 7'000);
  EXPECT_EQ(step_when("exited", 5s), TaskStep::start);
  memory.note_done(TaskStep::start, sight.now);
  step_when("exited");
  EXPECT_EQ(step_when("exited", 1h), TaskStep::none);
  EXPECT_TRUE(memory.report.is_final);
  EXPECT_EQ(memory.report.error, "task: non-zero exit (3)");
}

TEST_F(TaskPlanTest, starts_at_once_after_a_boot_also_without_the_store) {
  sight.is_sure = false;
  container.exit_code = 255;
  EXPECT_EQ(step_when("exited"), TaskStep::start);
  EXPECT_EQ(memory.report.failures, 0);
}

TEST_F(TaskPlanTest, reports_only_a_lasting_pause) {
  step_when("paused");
  EXPECT_TRUE(memory.report.is_paused) << "it was found paused";
  step_when("running", 9s);
  step_when("paused", 9s);
  EXPECT_FALSE(memory.report.is_paused);
  step_when("paused", plan_task(sight, memory).again.value_or(0s));
  EXPECT_TRUE(memory.report.is_paused);
  EXPECT_EQ(memory.report.warning, "it is paused");
  step_when("running");
  EXPECT_FALSE(memory.report.is_paused);
}

TEST_F(TaskPlanTest, tells_a_worker_that_exits_after_a_batch_from_one_that_exits_at_once) {
  for (const auto& [uptime, count] : {std::pair(1s, 1), {1s, 2}, {40s, 0}}) {
    step_when("running");
    step_when("exited", uptime);
    EXPECT_EQ(memory.report.brief_exits, count);
  }
}

TEST_F(TaskPlanTest, does_not_run_a_completed_task_again) {
  restart.condition = "on-failure";
  step_when("running");
  EXPECT_EQ(step_when("exited"), TaskStep::none);
  EXPECT_EQ(step_when("", 1h), TaskStep::none);
  EXPECT_EQ(memory.report.state, "complete");
}

TEST_F(TaskPlanTest, restarts_a_server_that_exits_with_0_unless_its_file_says_otherwise) {
  restart.condition = "on-failure";
  for (const bool is_guessed : {true, false}) {
    restart.is_guessed = is_guessed;
    step_when("running");
    memory.is_server = true;
    step_when("exited");
    EXPECT_EQ(step_when("exited", 5s), is_guessed ? TaskStep::start : TaskStep::none);
  }
}

TEST_F(TaskPlanTest, gives_a_successor_its_name_when_it_is_ready) {
  container.name += "-starting";
  EXPECT_EQ(step_when("running"), TaskStep::none);
  EXPECT_EQ(step_when("running", 2s), TaskStep::publish);
  container.health = docker_client::Health::starting;
  EXPECT_EQ(step_when("running", 1h), TaskStep::none);
  container.health = docker_client::Health::unhealthy;
  EXPECT_EQ(step_when("running"), TaskStep::stop_unhealthy);
}

TEST_F(TaskPlanTest, leaves_a_moving_container_alone_and_tells_where_it_went) {
  task.desired = DesiredState::shutdown;
  sight.is_moving = true;
  EXPECT_EQ(step_when("exited"), TaskStep::none);
  sight.is_moving = false;
  EXPECT_EQ(step_when("exited"), TaskStep::shut_down);
  sight.elsewhere = "b";
  EXPECT_EQ(step_when(""), TaskStep::none);
  EXPECT_EQ(memory.report.moved_to, "b");
}

TEST_F(TaskPlanTest, waits_for_the_port_of_a_service_that_has_listened_before) {
  sight.is_of_project = sight.has_listened = true;
  container.name += "-starting";
  container.addresses = {{"shop", "10.0.0.2/24"}};
  container.served_ports = {80};
  memory.ports = TaskPorts::closed;
  step_when("running");
  EXPECT_NE(step_when("running", 1h), TaskStep::publish);
  EXPECT_TRUE(memory.report.is_slow);
  sight.has_listened = false;
  EXPECT_EQ(step_when("running"), TaskStep::publish);
  EXPECT_EQ(memory.report.warning, "it accepts no connections on port 80");
  sight.has_listened = true;
  memory.ports = TaskPorts::open;
  EXPECT_EQ(step_when("running"), TaskStep::publish);
  EXPECT_EQ(memory.report.warning, "");
}

TEST_F(TaskPlanTest, stops_a_project_s_unhealthy_task_only_if_it_has_been_healthy) {
  sight.is_of_project = true;
  container.health = docker_client::Health::unhealthy;
  EXPECT_EQ(step_when("running"), TaskStep::read_output);
  container.health = docker_client::Health::healthy;
  step_when("running", 1h);
  container.health = docker_client::Health::unhealthy;
  EXPECT_EQ(step_when("running"), TaskStep::stop_unhealthy);
}

TEST_F(TaskPlanTest, reports_a_failure_only_with_its_output) {
  sight.is_of_project = true;
  container.exit_code = 3;
  step_when("running");
  EXPECT_EQ(step_when("exited"), TaskStep::read_output);
  EXPECT_EQ(memory.report.failures, 0);
  memory.note_done(TaskStep::read_output, sight.now);
  step_when("exited");
  EXPECT_EQ(memory.report.failures, 1);
}

TEST_F(TaskPlanTest, replaces_a_container_that_keeps_failing_unless_that_would_lose_a_volume) {
  container.exit_code = 1;
  for (int failure = 1; failure <= 5; ++failure) {
    memory.note_done(TaskStep::start, sight.now);
    step_when("exited");
    EXPECT_EQ(step_when("exited", 5s), failure < 5 ? TaskStep::start : TaskStep::shut_down);
  }
  container.has_anonymous_volumes = true;
  EXPECT_EQ(step_when("exited"), TaskStep::start);
}

}  // namespace
}  // namespace dockherd::agent
