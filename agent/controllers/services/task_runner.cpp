#include "agent/controllers/services/task_runner.hpp"

#include <algorithm>

#include "agent/controllers/leader.hpp"
#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/controllers/services/task_needs.hpp"
#include "agent/network/port_probe.hpp"
#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds step_tried_again_after{2}, waiting_look{1},
    record_arrives_within{30};
constexpr std::chrono::milliseconds own_daemon_look{200}, min_probe_interval{100},
    event_arrives_within{500};
constexpr std::chrono::seconds max_probe_interval{60}, task_probe_timeout{1};
constexpr std::size_t max_probed_ports = 16;

/// Steps that mostly wait have a higher limit. A daemon gets no faster with more of the others.
std::size_t most_at_once(TaskStep step) {
  return step == TaskStep::create || step == TaskStep::start ? 12 : 64;
}

/// A container that was removed has left the list already.
bool needs_new_list(TaskStep step, bool has_succeeded) {
  if (step == TaskStep::shut_down) return !has_succeeded;
  return step != TaskStep::prepare && step != TaskStep::read_output;
}

/// A hook may take minutes, so the steps that have hooks count apart, for each owner.
std::pair<TaskStep, std::string> queue_of(const TaskOrder& order) {
  const bool has_hooks =
      order.service != nullptr &&
      order.service->revision_of(order.task).service_labels.contains(model::hooks_extension);
  return {order.step, has_hooks ? "hooks of " + order.service->owner : ""};
}

}  // namespace

TaskRunner::TaskRunner(Herd& herd, Store& store, ControlLoop& loop, ServiceBook& book,
                       TaskTable& table, TaskOperations& operations, TaskSecrets& secrets,
                       const Mover& mover, const HostSwitch& host_switch, const VolumeBook& volumes,
                       StartGate gate)
    : herd_(herd),
      store_(store),
      loop_(loop),
      book_(book),
      table_(table),
      operations_(operations),
      secrets_(secrets),
      mover_(mover),
      host_switch_(host_switch),
      volumes_(volumes),
      gate_(std::move(gate)),
      controller_(loop.add("tasks of services", [this] { return reconcile(); })) {
  controller_.woken_by(loop.key_freed);
  book.changed.connect([this](const std::string&) { controller_.wake(); });
  herd.events.container_listed.connect([this](const docker_client::ContainerSummary& listed) {
    auto container = task_container_of(listed);
    if (containers_.erase(listed.id) > 0 || container) controller_.wake();
    if (container) containers_[listed.id] = *std::move(container);
  });
  herd.events.container_removed.connect([this](const std::string& id) {
    ahead_since_.erase(id);
    if (containers_.erase(id) > 0) controller_.wake();
  });
  // A daemon that restarts stops its containers. They have neither failed nor completed.
  herd.events.daemon_returned.connect([this] {
    for (const auto& [id, running] : tasks_) running->memory.started.reset();
    controller_.wake();
  });
  herd.events.container_event.connect(std::bind_front(&TaskRunner::note_signal, this));
}

/// `docker stop` shows as the event "kill".
void TaskRunner::note_signal(const docker_client::DockerEvent& event) {
  if (event.action != "kill" || !containers_.contains(event.id)) return;
  const auto task = tasks_.find(containers_[event.id].task);
  if (task != tasks_.end()) task->second->memory.was_stopped = true;
}

/// An open port shows that a task without a health check is ready. It also tells a database, which
/// exits with 0 when it is shut down, from a script that has finished. The longer a task runs
/// without listening, the less often it is probed.
void TaskRunner::probe_if_due(const std::shared_ptr<Running>& running,
                              const TaskContainer& container, Round& round) {
  const TaskMemory& memory = running->memory;
  if (memory.ports == TaskPorts::open || !memory.started || ports_to_probe(container).empty())
    return;
  const TimePoint now = herd_.clock.now();
  if (now >= running->next_probe) {
    running->next_probe = now + std::clamp<Duration>((now - *memory.started) / 8,
                                                     min_probe_interval, max_probe_interval);
    loop_.begin("probe/" + container.task, probe(running, container));
  }
  round.run_again(running->next_probe - now);
}

asio::awaitable<Result<void>> TaskRunner::probe(std::shared_ptr<Running> running,
                                                TaskContainer container) {
  const std::string address(halves_of(container.addresses.begin()->second, '/').first);
  TaskMemory& memory = running->memory;
  const std::optional<TimePoint> started = memory.started;
  const std::set<std::uint16_t> ports = ports_to_probe(container);
  TaskPorts found = TaskPorts::unreachable;
  std::size_t tried = 0;
  for (const std::uint16_t port : ports) {
    if (found == TaskPorts::open || ++tried > max_probed_ports) break;
    const PortState state = co_await probe_port(herd_.clock, address, port, task_probe_timeout);
    if (state != PortState::unknown)
      found = state == PortState::open ? TaskPorts::open : TaskPorts::closed;
  }
  // A port that has refused a connection can be reached, so a later timeout says nothing.
  if (memory.started == started &&
      (found != TaskPorts::unreachable || memory.ports != TaskPorts::closed))
    memory.ports = found;
  if (found == TaskPorts::open && container.has_volumes) memory.is_server = true;
  co_return Result<void>();
}

std::optional<Duration> TaskRunner::reconcile() {
  if (book_.all().empty() && containers_.empty() && !has_reported_) return std::nullopt;
  if (!herd_.own_status().daemon_up || herd_.stopping || herd_.may_be_off ||
      !mover_.has_recovered() || herd_.clock.now() - herd_.started < records_known_after)
    return own_daemon_look;
  Round round;
  std::set<std::string> present;
  for (const auto& [id, container] : containers_) {
    present.insert(container.task);
    if (!container.is_arriving) round.containers[container.task] = &container;
    const ServiceBook::Entry* const entry =
        container.runs() ? book_.find(container.service) : nullptr;
    if (entry == nullptr || !VolumeRivals::may_be_one(*entry->service)) continue;
    for (const ServiceTask& task : entry->service->tasks) {
      if (task.id == container.task) round.rivals.add(*entry->service, task);
    }
  }
  for (const auto& [name, entry] : book_.all()) {
    if (!entry.service->used.contains(herd_.settings.hostname)) continue;
    for (const ServiceTask& task : entry.service->tasks) {
      if (task.host == herd_.settings.hostname && task.gone == 0) tend(entry, task, round);
    }
  }
  for (const auto& [task, container] : round.containers) {
    if (round.reports.contains(task) || mover_.is_busy(container->id) ||
        !is_surplus(*container, round))
      continue;
    TaskOrder order;
    order.step = TaskStep::shut_down;
    order.task.id = task;
    order.task.drains = true;
    order.container = *container;
    if (!tasks_.contains(task)) tasks_[task] = std::make_shared<Running>();
    begin(tasks_[task], std::move(order));
  }
  std::erase_if(tasks_, [&round](const auto& each) {
    return !each.second->is_busy && !round.reports.contains(each.first);
  });
  for (const auto& [task, running] : tasks_) {
    if (running->is_busy) present.insert(task);
  }
  if (secrets_.keep_only(present, round.with_files)) round.run_again(waiting_look);
  table_.set_own(round.reports);
  has_reported_ = true;
  return round.again;
}

std::string TaskRunner::other_host_with(const std::string& name) const {
  for (const ContainerLocation& found : herd_.directory.named(name).candidates) {
    if (std::string host = herd_.hostname_of(found.node); host != herd_.settings.hostname)
      return host;
  }
  return "";
}

/// A task whose volumes are on another host is rejected when it is to be created.
std::string TaskRunner::wait_for_volume(const Service& service, const TaskSight& sight) const {
  if (volumes_.is_idle() || (sight.container != nullptr && sight.container->runs())) return "";
  const TaskNeeds needs = needs_of(service.revision_of(sight.task));
  const auto obstacle = volumes_.obstacle_to(volumes_of(service, sight.task, needs));
  return obstacle && (obstacle->primary.empty() || sight.container != nullptr) ? obstacle->why : "";
}

void TaskRunner::tend(const ServiceBook::Entry& entry, const ServiceTask& task, Round& round) {
  std::shared_ptr<Running>& running = tasks_[task.id];
  if (running == nullptr) running = std::make_shared<Running>();
  TaskReport& report = running->memory.report;
  TaskSight sight{task, entry.service->spec.settings.restart, entry.service->name_of(task)};
  if (const auto found = round.containers.find(task.id); found != round.containers.end()) {
    sight.container = found->second;
    running->container = found->second->id;
    if (!entry.service->revision_of(task).files.empty()) round.with_files.insert(task.id);
  }
  if (!running->is_busy) {
    if (sight.container == nullptr) sight.elsewhere = other_host_with(sight.name);
    sight.is_moving = !running->container.empty() && mover_.is_busy(running->container);
    sight.is_switched_off = host_switch_.keeps_stopped();
    sight.is_sure = entry.record->is_sure;
    sight.is_of_project =
        entry.service->revision_of(task).service_labels.contains(compose_project_label);
    sight.has_listened = entry.service->has_listened;
    sight.is_job = entry.service->spec.settings.is_job;
    sight.is_one_off = entry.service->spec.settings.is_one_off;
    sight.now = herd_.clock.now();
    sight.blocked_because = wait_for_volume(*entry.service, sight);
    if (sight.blocked_because.empty()) sight.blocked_because = gate_(*entry.service, task);
    if (const Service* const rival =
            sight.container == nullptr ? round.rivals.rival_of(*entry.service, task) : nullptr) {
      sight.follows_removed_service = rival->is_removed;
      if (!rival->is_removed)
        sight.blocked_because = rival->name + " runs the same program on its volume";
    }
    const std::string before = report.state;
    const TaskPlan plan = plan_task(sight, running->memory);
    report.service = entry.service->name;
    if (report.state != before) report.since = wall_milliseconds(herd_.clock);
    if (sight.is_of_project && sight.container != nullptr &&
        (sight.restart.is_guessed || sight.container->health == docker_client::Health::none))
      probe_if_due(running, *sight.container, round);
    if (plan.again) round.run_again(*plan.again);
    if (plan.step != TaskStep::none)
      begin(running, {plan.step, entry.service, task, entry.service->spec.settings,
                      sight.container == nullptr ? TaskContainer() : *sight.container});
  }
  round.reports[task.id] = report;
}

/// For a container whose task is not assigned to this host.
bool TaskRunner::is_surplus(const TaskContainer& container, Round& round) {
  const ServiceBook::Entry* const entry = book_.find(container.service);
  if (entry == nullptr) {
    const Record last = store_.last_of(services_prefix + container.service);
    return last.is_sure && last.body.is_null();
  }
  const Service& service = *entry->service;
  if (!entry->record->is_sure) return false;
  if (container.serial > service.last_serial) {
    // This agent's version of the record may be outdated, but not for long while a quorum of its
    // hosts is there. Then the container is of a service that the other side of a split has
    // created.
    const TimePoint now = herd_.clock.now();
    TimePoint& since = ahead_since_.try_emplace(container.id, now).first->second;
    if (!store_.why_stuck(*entry->record, working_hosts(herd_)).empty()) since = now;
    round.run_again(waiting_look);
    return now - since >= record_arrives_within;
  }
  const auto task = std::ranges::find(service.tasks, container.task, &ServiceTask::id);
  if (task == service.tasks.end() || task->gone != 0) return true;
  // It has moved here. If it has data, the leader must hear of that before it goes.
  return !task->is_wanted() && needs_of(service.revision_of(*task)).volumes.empty();
}

void TaskRunner::begin(const std::shared_ptr<Running>& running, TaskOrder order) {
  // Each step has a key of its own, so that a create that fails does not delay the shutdown.
  const std::string key =
      "task/" + order.task.id + "/" + std::to_string(static_cast<int>(order.step));
  if (running->is_busy || !loop_.is_free(key) ||
      under_way_[queue_of(order)] >= most_at_once(order.step))
    return;
  running->is_busy = true;
  ++under_way_[queue_of(order)];
  loop_.begin(key, take_step(running, std::move(order)), step_tried_again_after);
}

asio::awaitable<Result<void>> TaskRunner::take_step(std::shared_ptr<Running> running,
                                                    TaskOrder order) {
  const TaskStep step = order.step;
  const auto queue = queue_of(order);
  const std::string id = order.task.id;
  TaskRejection rejection;
  Result<void> done;
  TaskMemory& memory = running->memory;
  if (step == TaskStep::read_output) {
    memory.report.output = co_await operations_.read_output(order.container.id);
  } else {
    done = co_await operations_.carry_out(std::move(order), rejection);
  }
  // Before the wait: if the daemon restarts during it, daemon_returned has to clear `started`.
  if (done) memory.note_done(step, herd_.clock.now());
  // Without an answer, only the daemon's event tells that the step was done.
  if (!done && step == TaskStep::create && !nothing_was_changed(done.error().code))
    co_await herd_.clock.sleep_for(event_arrives_within);
  // A plan from an outdated list would repeat the step, or count a started container as failed.
  if (needs_new_list(step, done.has_value())) co_await operations_.wait_until_listed();
  if (step == TaskStep::create || step == TaskStep::start) running->next_probe = {};
  --under_way_[queue];
  running->is_busy = false;
  controller_.wake();
  if (done || done.error().code == errc::image_pulling) co_return Result<void>();
  rejection.error = shortened(done.error().message, 300);
  if (!memory.rejection || memory.rejection->error != rejection.error)
    herd_.log->warn("a step of a task has failed task={} error={}", id,
                    loggable(rejection.error, 300));
  memory.note_failed(step, done.error(), std::move(rejection));
  co_return done;
}

}  // namespace dockherd::agent
