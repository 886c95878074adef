#include "agent/controllers/services/task_plan.hpp"

#include <algorithm>

#include "base/hex.hpp"
#include "base/move_names.hpp"
#include "base/service_names.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "model/served_container.hpp"

namespace dockherd::agent {

namespace {

/// A successor without a health check counts as ready when it has run for so long.
constexpr std::chrono::seconds ready_without_check{2};
constexpr std::chrono::milliseconds shortest_restart_delay{100}, move_look{250}, volume_look{100};
/// What keeps exiting by itself is a script after all, though it has listened on a port.
constexpr int max_quick_exits = 3;
constexpr std::chrono::hours quick_exit_within{1};
/// Then the container is replaced, as its own files may be the cause: a stale pid file, for
/// example.
constexpr int max_quick_failures = 5;
constexpr std::chrono::minutes quick_failure_within{1};
/// An agent that finds a task unhealthy cannot tell whether it has ever been healthy.
constexpr std::chrono::minutes unknown_start_timeout{10};
/// For a task that may never open its ports.
constexpr std::chrono::seconds uncertain_port_timeout{30};
constexpr std::chrono::seconds slow_output_interval{15}, closed_ports_reported_after{3};
/// The herd itself pauses containers briefly, to copy their volumes.
constexpr std::chrono::seconds pause_reported_after{10};
/// A task's name contains its id, so a conflict means that the daemon is still busy with an earlier
/// attempt to create it. After this many, about a minute, another host gets the task.
constexpr int max_name_conflicts = 30;
constexpr std::size_t anonymous_volume_digits = 64;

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

void count_end(TimePoint now, bool has_failed, TaskMemory& memory) {
  if (!memory.started) {
    memory.quick_failures = 0;
    return;
  }
  const Duration uptime = now - *memory.started;
  TaskReport& report = memory.report;
  const bool failed_quickly = has_failed && uptime < quick_failure_within;
  memory.quick_failures = failed_quickly ? memory.quick_failures + 1 : 0;
  report.is_unstable |= memory.quick_failures > 1;
  report.brief_exits = uptime < brief_run ? report.brief_exits + (has_failed ? 0 : 1) : 0;
  if (memory.was_stopped) return;
  if (!has_failed) {
    memory.quick_exits = uptime < quick_exit_within ? memory.quick_exits + 1 : 0;
  } else if (!failed_quickly) {
    report.slow_crashes = uptime < slow_crash_within ? report.slow_crashes + 1 : 1;
  }
}

void note_end(const TaskSight& sight, TaskMemory& memory, const std::string& error) {
  const model::RestartPolicy& policy = sight.restart;
  while (policy.window > Duration() && !memory.restarts.empty() &&
         sight.now - memory.restarts.front() > policy.window)
    memory.restarts.pop_front();
  // One that was found stopped, as after a boot, starts at once and has not failed. Its exit code
  // may be a server's answer to the shutdown, and so does not say that it is done.
  const bool was_seen = memory.started.has_value();
  count_end(sight.now, !error.empty(), memory);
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

std::string closed_ports_text(const TaskContainer& container) {
  std::vector<std::string> numbers;
  for (const std::uint16_t port : ports_to_probe(container))
    numbers.push_back(std::to_string(port));
  return "it accepts no connections on port " + shortened(join(numbers, " or "), 100);
}

/// Only a service that has listened before can be required to do so again.
bool waits_for_port(const TaskSight& sight, const TaskMemory& memory, Duration uptime) {
  const TaskContainer& container = *sight.container;
  const bool is_new =
      memory.was_started_here || container.name != sight.name || sight.task.replaces != 0;
  if (!sight.is_of_project || !is_new || memory.ready || memory.ports == TaskPorts::open ||
      memory.ports == TaskPorts::unreachable || ports_to_probe(container).empty())
    return false;
  const bool has_clients = !container.served_ports.empty();
  if (sight.has_listened && has_clients) return true;
  return (sight.has_listened || (has_clients && !sight.task.starts_first)) &&
         uptime < uncertain_port_timeout;
}

TaskPlan plan_slow_start(const TaskSight& sight, TaskMemory& memory, std::string reason) {
  memory.report.is_slow = true;
  const bool is_due =
      !memory.output_read || sight.now - *memory.output_read >= slow_output_interval;
  return reported(memory, "starting", std::move(reason),
                  {is_due ? TaskStep::read_output : TaskStep::none, slow_output_interval});
}

TaskPlan plan_running(const TaskSight& sight, TaskMemory& memory) {
  using docker_client::Health;
  const TaskContainer& container = *sight.container;
  const TimePoint started = *(memory.started = memory.started.value_or(sight.now));
  memory.restart_at.reset();
  memory.report.is_final = false;
  memory.has_final_output = false;
  // A restart would only begin a slow start, or a database's recovery, all over again.
  if (container.health == Health::unhealthy && sight.is_of_project && !memory.ready &&
      (memory.was_started_here || sight.now - started < unknown_start_timeout))
    return plan_slow_start(sight, memory, "its health check has not passed yet");
  if (container.health == Health::unhealthy && container.state == "running")
    return reported(memory, "failed", "task: unhealthy container", {TaskStep::stop_unhealthy});
  if (container.health == Health::starting) return reported(memory, "starting");
  if (container.health == Health::none && waits_for_port(sight, memory, sight.now - started))
    return sight.now - started < closed_ports_reported_after
               ? reported(memory, "starting")
               : plan_slow_start(sight, memory, closed_ports_text(container));
  if (container.health == Health::none && memory.ports == TaskPorts::closed &&
      !container.served_ports.empty())
    memory.report.warning = closed_ports_text(container);
  const bool lacks_name = container.name != sight.name;
  if (container.health == Health::none && memory.ports != TaskPorts::open &&
      (lacks_name || sight.task.replaces != 0) && sight.now < started + ready_without_check)
    return reported(memory, "starting", "",
                    {TaskStep::none, started + ready_without_check - sight.now});
  if (lacks_name) return reported(memory, "starting", "", {TaskStep::publish});
  memory.ready = memory.ready.value_or(sight.now);
  const Duration until_stable = started + quick_failure_within - sight.now;
  memory.report.is_unstable &= until_stable > Duration();
  if (memory.report.is_unstable)
    return reported(memory, "running", "", {TaskStep::none, until_stable});
  return reported(memory, "running");
}

TaskPlan plan_paused(const TaskSight& sight, TaskMemory& memory) {
  // An agent that has just started must not resolve what it has reported before.
  if (!memory.started) memory.paused_since = sight.now - pause_reported_after;
  const TimePoint since = *(memory.paused_since = memory.paused_since.value_or(sight.now));
  memory.report.is_paused = sight.now - since >= pause_reported_after;
  TaskPlan plan = plan_running(sight, memory);
  if (memory.report.is_paused) {
    memory.report.warning = "it is paused";
    return plan;
  }
  plan.again =
      std::min(plan.again.value_or(Duration::max()), since + pause_reported_after - sight.now);
  return plan;
}

TaskPlan plan_stopped(const TaskSight& sight, TaskMemory& memory) {
  const TaskContainer& container = *sight.container;
  if (sight.is_switched_off) {
    memory.started.reset();
    return reported(memory, "rejected", "its host is switched off",
                    {TaskStep::none, std::chrono::seconds(1)});
  }
  if (!sight.blocked_because.empty()) {
    memory.started.reset();  // It was stopped for that, and has not failed.
    return reported(memory, "starting", sight.blocked_because, {TaskStep::none, volume_look});
  }
  if (container.state == "created" && sight.is_one_off) return reported(memory, "ready");
  if (container.state == "created") return trying(memory, TaskStep::start, "starting");
  if (!memory.restart_at) {
    const bool may_have_failed = container.exit_code != 0 || memory.was_unhealthy ||
                                 sight.restart.condition == "any" || sight.task.must_keep_running ||
                                 !container.served_ports.empty();
    if (sight.is_of_project && may_have_failed) {
      if (!std::exchange(memory.has_final_output, true)) memory.output_read.reset();
      if (!memory.output_read) return reported(memory, "starting", "", {TaskStep::read_output});
    }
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
  // A new container needs the record, and would not get the data in anonymous volumes.
  if (memory.quick_failures >= max_quick_failures && sight.is_sure &&
      !container.has_anonymous_volumes)
    return {TaskStep::shut_down};
  return trying(memory, TaskStep::start, "starting");
}

TaskPlan plan_without_container(const TaskSight& sight, TaskMemory& memory) {
  if (std::exchange(memory.had_container, false)) {
    if (!memory.restart_at) note_end(sight, memory, "task: its container was removed");
    memory.is_prepared = false;
  }
  if (memory.report.is_final) return {};
  if (!memory.is_prepared) return trying(memory, TaskStep::prepare, "preparing");
  if (sight.task.desired == DesiredState::ready || sight.follows_removed_service)
    return reported(memory, "ready");
  if (!sight.blocked_because.empty())
    return reported(memory, "preparing", sight.blocked_because, {TaskStep::none, volume_look});
  return trying(memory, sight.is_sure ? TaskStep::create : TaskStep::none, "preparing");
}

std::set<std::uint16_t> served_ports_of(const docker_client::ContainerSummary& listed) {
  std::set<std::uint16_t> ports;
  const std::optional<model::ServedContainer> served = model::read_served(listed);
  if (!served) return ports;
  if (!served->web.empty()) ports.insert(served->web_port);
  for (const auto& [route, port] : served->options.ports) ports.insert(port);
  for (const model::PublishedPort& port : served->ports) {
    if (!port.is_udp) ports.insert(port.container);
  }
  return ports;
}

}  // namespace

std::set<std::uint16_t> ports_to_probe(const TaskContainer& container) {
  if (container.addresses.empty()) return {};
  return container.served_ports.empty() ? container.exposed_ports : container.served_ports;
}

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
  for (const json& mount : member_at(entry, {"Mounts"})) {
    container.has_volumes |=
        find_text(mount, "Type") == "volume" || member_at(mount, {"RW"}) == true;
    const std::string volume = find_text(mount, "Name");
    container.has_anonymous_volumes |= volume.size() == anonymous_volume_digits && is_hex(volume);
  }
  container.served_ports = served_ports_of(listed);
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
  if (step == TaskStep::read_output) output_read = now;
  if (step == TaskStep::create) quick_failures = name_conflicts = 0;
  if (step != TaskStep::create && step != TaskStep::start) return;
  started = now;
  was_started_here = true;
  has_final_output = false;
  ports = TaskPorts::not_probed;
  ready.reset();
  output_read.reset();
  restart_at.reset();
}

void TaskMemory::note_failed(TaskStep step, const Error& error, TaskRejection why) {
  why.is_certain = nothing_was_changed(error.code) || step == TaskStep::prepare;
  if (step == TaskStep::create && error.message.contains("is already in use by container"))
    why.is_certain = ++name_conflicts > max_name_conflicts;
  rejection = std::move(why);
}

TaskPlan plan_task(const TaskSight& sight, TaskMemory& memory) {
  static const TaskContainer none;
  const TaskContainer& container = sight.container == nullptr ? none : *sight.container;
  TaskReport& report = memory.report;
  report.container = container.id;
  report.exit_code = container.exit_code;
  report.addresses = container.addresses;
  report.ports = container.ports;
  report.is_listening = memory.ports == TaskPorts::open;
  if (container.state != "paused") memory.paused_since.reset();
  report.warning.clear();
  report.waits_for_data = report.is_slow = report.is_paused = false;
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
  if (container.state == "paused") return plan_paused(sight, memory);
  return container.runs() ? plan_running(sight, memory) : plan_stopped(sight, memory);
}

}  // namespace dockherd::agent
