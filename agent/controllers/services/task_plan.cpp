#include "agent/controllers/services/task_plan.hpp"

#include <algorithm>

#include "base/move_names.hpp"
#include "base/service_names.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

namespace {

/// A successor without a health check counts as ready when it has run for so long.
constexpr std::chrono::seconds ready_without_check{2};
constexpr std::chrono::milliseconds shortest_restart_delay{100}, move_look{250}, volume_look{100};
/// What keeps exiting by itself is a script after all, though it has listened on a port.
constexpr int max_quick_exits = 3;
constexpr std::chrono::hours quick_exit_within{1};

TaskPlan reported(TaskMemory& memory, std::string state, std::string error = "",
                  TaskPlan plan = {}) {
  memory.report.state = std::move(state);
  memory.report.error = std::move(error);
  return plan;
}

/// A step that has failed is tried again, and the task counts as rejected meanwhile.
TaskPlan trying(TaskMemory& memory, TaskStep step, std::string state) {
  if (!memory.rejection) return reported(memory, std::move(state), "", {step});
  if (!memory.rejection->is_certain)
    return reported(memory, std::move(state), memory.rejection->error, {step});
  memory.report.waits_for_data = memory.rejection->is_of_data;
  memory.report.only_on = memory.rejection->only_on;
  return reported(memory, "rejected", memory.rejection->error, {step});
}

void note_end(const TaskSight& sight, TaskMemory& memory, const std::string& error) {
  const model::RestartPolicy& policy = sight.restart;
  while (policy.window > Duration() && !memory.restarts.empty() &&
         sight.now - memory.restarts.front() > policy.window)
    memory.restarts.pop_front();
  // One that was found stopped, as after a boot, starts at once and has not failed. Its exit code
  // may be a server's answer to the shutdown, and so does not say that it is done.
  const bool was_seen = memory.started.has_value();
  if (was_seen && error.empty() && !memory.was_stopped)
    memory.quick_exits =
        sight.now - *memory.started < quick_exit_within ? memory.quick_exits + 1 : 0;
  const bool is_server = memory.is_server && memory.quick_exits < max_quick_exits;
  const bool was_interrupted = policy.is_guessed && (memory.was_stopped || is_server);
  const bool is_done = error.empty() && ((was_seen && !was_interrupted) || sight.is_job);
  const bool restarts =
      (policy.condition == "any" || (policy.condition == "on-failure" && !is_done)) &&
      (policy.max_attempts == 0 || memory.restarts.size() < policy.max_attempts);
  TaskReport& report = memory.report;
  if ((restarts ? was_seen : !error.empty()) && report.failures++ == 0 && memory.ready)
    report.first_failure_after =
        std::chrono::ceil<std::chrono::milliseconds>(sight.now - *memory.ready).count();
  report.is_final = !restarts;
  reported(memory, error.empty() ? "complete" : "failed", error);
  memory.restart_at =
      sight.now +
      (was_seen ? std::max<Duration>(policy.delay, shortest_restart_delay) : Duration());
  if (was_seen && policy.max_attempts > 0) memory.restarts.push_back(sight.now);
  memory.started.reset();
  memory.ready.reset();
  memory.was_unhealthy = memory.was_stopped = false;
}

TaskPlan plan_running(const TaskSight& sight, TaskMemory& memory) {
  using docker_client::Health;
  const TaskContainer& container = *sight.container;
  const TimePoint started = *(memory.started = memory.started.value_or(sight.now));
  memory.restart_at.reset();
  memory.report.is_final = false;
  if (container.health == Health::unhealthy && container.state == "running")
    return reported(memory, "failed", "task: unhealthy container", {TaskStep::stop_unhealthy});
  if (container.health == Health::starting) return reported(memory, "starting");
  const bool lacks_name = container.name != sight.name;
  if (container.health == Health::none && (lacks_name || sight.task.replaces != 0) &&
      sight.now < started + ready_without_check)
    return reported(memory, "starting", "",
                    {TaskStep::none, started + ready_without_check - sight.now});
  if (lacks_name) return reported(memory, "starting", "", {TaskStep::publish});
  memory.ready = memory.ready.value_or(sight.now);
  return reported(memory, "running");
}

TaskPlan plan_stopped(const TaskSight& sight, TaskMemory& memory) {
  const TaskContainer& container = *sight.container;
  if (sight.is_switched_off) {
    memory.started.reset();
    return reported(memory, "rejected", "its host is switched off",
                    {TaskStep::none, std::chrono::seconds(1)});
  }
  if (!sight.waits_for_volume.empty()) {
    memory.started.reset();  // It was stopped for that, and has not failed.
    return reported(memory, "starting", sight.waits_for_volume, {TaskStep::none, volume_look});
  }
  if (container.state == "created") return trying(memory, TaskStep::start, "starting");
  if (!memory.restart_at) {
    const std::string code = std::to_string(container.exit_code);
    note_end(sight, memory,
             memory.was_unhealthy       ? "task: unhealthy container"
             : container.exit_code != 0 ? "task: non-zero exit (" + code + ")"
                                        : "");
  }
  const TimePoint restart_at = memory.restart_at.value_or(sight.now);
  if (memory.report.is_final || container.state == "removing") return {};
  if (sight.now < restart_at) return {TaskStep::none, restart_at - sight.now};
  if (container.state == "dead") return {TaskStep::shut_down};  // Then it is created again.
  return trying(memory, TaskStep::start, "starting");
}

TaskPlan plan_without_container(const TaskSight& sight, TaskMemory& memory) {
  if (std::exchange(memory.had_container, false)) {
    if (!memory.restart_at) note_end(sight, memory, "task: its container was removed");
    memory.is_prepared = false;
  }
  if (memory.report.is_final) return {};
  if (!memory.is_prepared) return trying(memory, TaskStep::prepare, "preparing");
  if (sight.task.desired == DesiredState::ready) return reported(memory, "ready");
  if (!sight.waits_for_volume.empty())
    return reported(memory, "preparing", sight.waits_for_volume, {TaskStep::none, volume_look});
  return trying(memory, sight.is_sure ? TaskStep::create : TaskStep::none, "preparing");
}

}  // namespace

std::optional<TaskContainer> task_container_of(const docker_client::ContainerSummary& listed) {
  const auto label = [&listed](const char* key) {
    const auto found = listed.labels.find(key);
    return found == listed.labels.end() ? "" : found->second;
  };
  // Those of a real swarm on the same daemon lack the serial.
  if (listed.names.empty() || !listed.labels.contains(service_task_label) ||
      !is_service_task(listed.names.front(), label(swarm_task_label)))
    return std::nullopt;
  TaskContainer container;
  container.id = listed.id;
  container.name = listed.names.front();
  container.state = listed.state;
  container.service = label(swarm_service_label);
  container.task = label(swarm_task_label);
  container.serial = digits_of(label(service_task_label));
  container.health = listed.health;
  container.is_arriving = serves_a_move(container.name, label(move_label));
  const json entry = json_or_null(listed.raw);
  if (const std::string status = find_text(entry, "Status"); status.starts_with("Exited ("))
    container.exit_code =
        number_of<std::int64_t>(halves_of(halves_of(status, '(').second, ')').first).value_or(-1);
  for (const auto& [network, endpoint] :
       member_at(entry, {"NetworkSettings", "Networks"}).items()) {
    if (const std::string address = find_text(endpoint, "IPAddress"); !address.empty())
      container.addresses[network] =
          address + "/" + std::to_string(amount_at(endpoint, {"IPPrefixLen"}));
  }
  for (const json& mount : member_at(entry, {"Mounts"}))
    container.has_volumes |=
        find_text(mount, "Type") == "volume" || member_at(mount, {"RW"}) == true;
  std::set<json> ports;  // Each is listed for IPv4 and for IPv6, and in any order.
  for (const json& port : member_at(entry, {"Ports"})) {
    if (find_text(port, "Type") == "tcp")
      container.exposed_ports.insert(static_cast<std::uint16_t>(amount_at(port, {"PrivatePort"})));
    if (amount_at(port, {"PublicPort"}) == 0) continue;
    ports.insert(json{{"Protocol", find_text(port, "Type")},
                      {"TargetPort", amount_at(port, {"PrivatePort"})},
                      {"PublishedPort", amount_at(port, {"PublicPort"})},
                      {"PublishMode", "host"}});
  }
  container.ports = ports;
  return container;
}

void TaskMemory::note_done(TaskStep step, TimePoint now) {
  rejection.reset();
  if (step == TaskStep::prepare) is_prepared = true;
  if (step == TaskStep::stop_unhealthy) was_unhealthy = true;
  if (step != TaskStep::create && step != TaskStep::start) return;
  started = now;
  restart_at.reset();
}

TaskPlan plan_task(const TaskSight& sight, TaskMemory& memory) {
  static const TaskContainer none;
  const TaskContainer& container = sight.container == nullptr ? none : *sight.container;
  TaskReport& report = memory.report;
  report.container = container.id;
  report.exit_code = container.exit_code;
  report.addresses = container.addresses;
  report.ports = container.ports;
  report.waits_for_data = false;
  report.only_on.clear();
  if (sight.is_moving) {
    memory.started.reset();
    return reported(memory, container.runs() ? "running" : "starting", "",
                    {TaskStep::none, move_look});
  }
  if (sight.container == nullptr && !sight.elsewhere.empty()) {
    report.moved_to = sight.elsewhere;
    return reported(memory, "moved", "", {TaskStep::none, move_look});
  }
  if (!sight.task.is_wanted()) {
    if (sight.container == nullptr) return reported(memory, "shutdown");
    // It counts as running until it is removed, so that its successor waits for its ports.
    return reported(memory, "running", "", {sight.is_sure ? TaskStep::shut_down : TaskStep::none});
  }
  if (!sight.task.outcome.empty()) {
    report.is_final = true;
    return reported(memory, sight.task.outcome, sight.task.error);
  }
  if (sight.container == nullptr) return plan_without_container(sight, memory);
  memory.had_container = true;
  return container.runs() ? plan_running(sight, memory) : plan_stopped(sight, memory);
}

}  // namespace dockherd::agent
