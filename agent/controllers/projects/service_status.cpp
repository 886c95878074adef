#include "agent/controllers/projects/service_status.hpp"

#include "agent/controllers/services/short_runs.hpp"
#include "agent/controllers/services/task_slots.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

namespace {

using model::ServiceState;

/// A task that has run for so long has not crashed at its start.
constexpr std::chrono::seconds max_settle_time{5}, settle_time_after_failure{10};

struct TaskCondition {
  ServiceState state = ServiceState::ready;
  std::string message = {};
};

TaskCondition condition_of_report(const TaskReport& report, Duration age, Duration settle_time) {
  if (report.state == "running") {
    if (report.failures > 0) settle_time = settle_time_after_failure;
    return {age < settle_time ? ServiceState::starting : ServiceState::ready};
  }
  if (report.state == "complete" && !report.is_final)
    return {ServiceState::failing,
            "it exited with 0 and is restarted: a program that should exit needs restart: \"no\""};
  const bool may_take_longer =
      report.is_slow && age < slow_start_timeout - model::FailureTimer::timeout;
  return {report.error.empty() || may_take_longer ? ServiceState::starting : ServiceState::failing,
          report.error};
}

TaskCondition condition_of_task(const ServiceTask& task, const SeenTask& seen, bool is_host_lost,
                                Duration settle_time) {
  if (task.outcome == "complete") return {};
  if (!task.outcome.empty()) return {ServiceState::failed, task.error};
  if (task.host.empty()) return {ServiceState::failing, task.error};
  if (is_host_lost) return {ServiceState::failing, "its host " + task.host + " is lost"};
  if (seen.report == nullptr) return {ServiceState::starting};
  return condition_of_report(*seen.report, seen.age, settle_time);
}

void worsen(model::ServiceStatus& status, TaskCondition condition, std::string output = "") {
  if (condition.state < status.state ||
      (condition.state == status.state && condition.message.empty()))
    return;
  status.state = condition.state;
  status.message = std::move(condition.message);
  status.output = std::move(output);
}

void add_update_status(const Service& service, model::ServiceStatus& status) {
  const ServiceUpdate& update = service.update;
  status.is_updating = update.is_under_way();
  status.was_rolled_back = update.is_rollback();
  if (status.is_updating) worsen(status, {ServiceState::starting});
  if (!service.waits_for.empty()) {
    status.state = ServiceState::waiting;
    status.message = service.waits_for;
  }
  // The task's own error follows the colon.
  const std::string reason(trimmed(halves_of(update.message, ':', update.message).second));
  if (update.is_paused()) worsen(status, {ServiceState::failed, reason}, update.output);
  if (update.is_rollback()) worsen(status, {ServiceState::ready, update.message}, update.output);
}

/// A release does not wait for its runs, and does not fail with them.
model::ServiceStatus status_of_scheduled(const Service& service, const SeeTask& seen,
                                         model::ServiceStatus status) {
  status.is_scheduled = true;
  for (const ServiceTask& task : service.tasks) {
    const SeenTask now = seen(task);
    const std::string& error = now.report == nullptr ? task.error : now.report->error;
    if (task.is_wanted() && task.outcome == "failed")
      status.warning = "its last run has failed: " + task.error;
    if (has_not_begun(task, now) && !error.empty())
      status.warning = "its last run could not start: " + error;
  }
  return status;
}

}  // namespace

model::ServiceStatus status_of_service(const Service& service, const ServiceHosts& hosts,
                                       const SeeTask& seen, bool must_complete) {
  const model::ServiceSettings& settings = service.spec.settings;
  const Duration settle_time = std::min<Duration>(settings.update.monitor, max_settle_time);
  model::ServiceStatus status;
  status.name = service.name;
  status.key = service.spec.key;
  if (!settings.schedule.empty() && settings.replicas > 0)
    return status_of_scheduled(service, seen, std::move(status));

  std::set<SlotKey> slots, running;
  for (const ServiceTask& task : service.tasks) {
    const auto host = hosts.find(task.host);
    const bool is_host_lost = host != hosts.end() && host->second.presence >= Presence::lost;
    if (task.is_stopping() && !is_host_lost && !settings.is_global && settings.replicas == 0)
      worsen(status, {ServiceState::starting, "its containers are stopping"});
    if (!task.is_wanted() || (is_host_lost && settings.is_global)) continue;
    const SeenTask now = seen(task);
    status.has_live_containers |= task.is_active() && (now.is("running") || now.is("starting"));
    slots.insert(slot_of(task));
    if (now.is("running")) running.insert(slot_of(task));
    if (task.revision != service.revision && !is_host_lost) {
      // A global service's tasks on cordoned hosts are updated later.
      if (!settings.is_global || settings.is_job) worsen(status, {ServiceState::starting});
      continue;
    }
    if (task.outcome == "complete") ++status.completed;
    if (now.report != nullptr && !now.report->warning.empty()) status.warning = now.report->warning;
    TaskCondition condition = condition_of_task(task, now, is_host_lost, settle_time);
    // A migration may have the health check of its application's image, which it never passes.
    if (must_complete && now.report != nullptr && now.report->is_slow)
      condition = {ServiceState::starting};
    if (task.outcome == "complete" && service.spec.has_clients() && !must_complete)
      condition = {ServiceState::failed, "it exited with 0, so nothing answers on its ports"};
    if (condition.state == ServiceState::ready) ++status.ready;
    worsen(status, std::move(condition), now.report == nullptr ? "" : now.report->output);
  }
  status.running = running.size();
  status.wanted = settings.is_global ? slots.size() : settings.replicas;
  if (slots.size() != status.wanted || (must_complete && status.completed < status.wanted))
    worsen(status, {ServiceState::starting});
  if (settings.is_global && slots.empty())
    worsen(status, {ServiceState::failing, "no host has accepted it"});
  add_update_status(service, status);
  return status;
}

std::set<std::string> one_off_services_in(const model::ServiceSpec& spec) {
  std::set<std::string> names;
  if (spec.settings.is_job) names.insert(spec.name);
  for (const auto& [name, condition] : spec.dependencies) {
    if (condition == model::Dependency::Condition::completed) names.insert(name);
  }
  return names;
}

}  // namespace dockherd::agent
