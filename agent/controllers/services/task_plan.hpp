// What a host does next for one of its tasks, and what it reports of it. A task that ends is
// restarted in its container, without the leader or the store. Pure.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>

#include "agent/controllers/services/service.hpp"
#include "agent/controllers/services/task_report.hpp"
#include "base/error.hpp"
#include "docker_client/docker_types.hpp"
#include "model/service_settings.hpp"

namespace dockherd::agent {

struct TaskContainer {
  std::string id, name, state;
  std::string service, task;  ///< The service's name, and the task's id.
  std::int64_t serial = 0;
  docker_client::Health health = docker_client::Health::none;
  std::int64_t exit_code = 0;
  std::map<std::string, std::string> addresses;  ///< See TaskReport.
  json ports = json::array();
  std::set<std::uint16_t> exposed_ports;  ///< Those for TCP, as its image declares them.
  std::set<std::uint16_t> served_ports;   ///< The TCP ports that are published, or have a route.
  bool has_volumes = false, has_anonymous_volumes = false;
  bool is_arriving = false;  ///< A move is bringing it here.

  bool runs() const { return state == "running" || state == "paused"; }
};

/// Nothing for a container that is no task's.
std::optional<TaskContainer> task_container_of(const docker_client::ContainerSummary& listed);

enum class TaskStep {
  none,
  prepare,  ///< Fetch its image, and see that its secrets are there.
  create,   ///< And start it.
  start,
  publish,      ///< Give it its name, so that it gets clients.
  read_output,  ///< Fetch its last log lines, before the container can be removed.
  stop_unhealthy,
  shut_down,  ///< Stop and remove it.
};

/// What the last probe of a task's ports has found.
enum class TaskPorts { not_probed, closed, open, unreachable };

struct TaskRejection {
  std::string error;
  bool is_certain = true;  ///< Otherwise the daemon has not answered, and may have done the step.
  bool is_of_data = false;
  std::vector<std::string> only_on = {};  ///< See TaskReport.
};

/// What an agent remembers of a task. It is lost when the agent ends.
struct TaskMemory {
  TaskReport report;
  bool is_prepared = false, had_container = false, was_unhealthy = false;
  bool was_stopped = false;  ///< From outside, so an exit code of 0 does not mean that it is done.
  bool is_server = false;    ///< It has accepted a connection, so it is not expected to complete.
  int quick_exits = 0;       ///< In a row, with 0 and by itself.
  int quick_failures = 0;    ///< In a row, in its current container.
  int name_conflicts = 0;    ///< Since its container was last created.
  bool was_started_here =
      false;  ///< By this agent, which therefore knows that the start is recent.
  TaskPorts ports = TaskPorts::not_probed;
  std::optional<TimePoint> output_read;    ///< Since its last start.
  bool has_final_output = false;           ///< The output was requested after the container's exit.
  std::optional<TaskRejection> rejection;  ///< Why the last step has failed.
  std::optional<TimePoint> started, ready, restart_at, paused_since;
  std::deque<TimePoint> restarts;

  /// To be called when a step has succeeded.
  void note_done(TaskStep step, TimePoint now);
  /// Keeps `why` as the rejection, and decides whether that is certain.
  void note_failed(TaskStep step, const Error& error, TaskRejection why);
};

struct TaskSight {
  const ServiceTask& task;
  const model::RestartPolicy& restart;
  std::string name;                          ///< That of its container.
  const TaskContainer* container = nullptr;  ///< Null: this host has none.
  std::string elsewhere = {};                ///< Another host that has a container of that name.
  bool is_moving = false;
  bool is_switched_off = false;  ///< The host's managed containers are to stay stopped.
  /// Otherwise the record may be outdated, and containers are neither created nor removed.
  bool is_sure = true;
  TimePoint now = {};
  bool is_job = false;
  std::string blocked_because = {};  ///< Why it must not start yet, although its data is here.
  bool is_of_project = false;        ///< Other tasks start as they do in Swarm mode.
  bool has_listened = false;         ///< See Service.
  bool is_one_off = false;           ///< Its client attaches to the container, and then starts it.
  bool follows_removed_service = false;  ///< A container of that one still runs on its volume.
};

struct TaskPlan {
  TaskStep step = TaskStep::none;
  std::optional<Duration> again = {};
};

/// Writes `memory.report`, too.
TaskPlan plan_task(const TaskSight& sight, TaskMemory& memory);

/// The ports on which the task is expected to listen. Empty if it cannot be probed.
std::set<std::uint16_t> ports_to_probe(const TaskContainer& container);

}  // namespace dockherd::agent
