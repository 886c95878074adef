#include "agent/controllers/services/update_plan.hpp"

#include <algorithm>

#include "agent/controllers/services/service_changes.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

class UpdatePlanner {
 public:
  explicit UpdatePlanner(TaskSlots& slots)
      : slots_(slots),
        service_(slots.service),
        update_(slots.service.update),
        policy_(update_.is_rollback() ? slots.settings.rollback : slots.settings.update) {}

  void plan() {
    if (update_.is_under_way() && !survives_failures()) return;
    std::size_t busy = 0;
    std::vector<ServiceTask*> due;
    for (auto& [slot, tasks] : slots_.all) {
      if (tasks.size() > 1) hand_over(*tasks.front(), *tasks.back());
      if (tasks.empty()) continue;
      if (is_busy(tasks)) {
        ++busy;
      } else if (tasks.size() == 1 && slots_.is_due(*tasks.front()) &&
                 may_replace(*tasks.front())) {
        due.push_back(tasks.front());
      }
    }
    if (update_.is_paused()) return;
    // Those that serve nobody come first.
    std::stable_partition(due.begin(), due.end(),
                          [this](const ServiceTask* task) { return !seen(*task).is("running"); });
    for (ServiceTask* task : due) {
      if (policy_.parallelism != 0 && busy >= policy_.parallelism) break;
      add_successor(*task);
      if (is_busy(slots_.all.at(slot_of(*task)))) ++busy;
    }
    if (update_.is_under_way() && due.empty()) complete_if_done();
  }

 private:
  SeenTask seen(const ServiceTask& task) const { return slots_.facts.seen(task); }

  /// A release takes all of its services back together. It also knows which are migrations, which
  /// may be slow and must not run again.
  bool is_of_release() const {
    const ReleaseMark& mark = service_.release;
    return mark.was_changed && mark.index == service_.index && mark.revision == service_.revision;
  }
  bool may_be_script() const {
    return !service_.spec.has_clients() &&
           (service_.has_completed || slots_.settings.restart.condition == "none");
  }
  bool is_of_update(const ServiceTask& task) const {
    return task.serial > update_.after_serial && task.revision == service_.revision;
  }

  std::optional<std::string> failure_of(const ServiceTask& task) {
    using std::chrono::milliseconds;
    if (task.host.empty() && task.replaces != 0 &&
        milliseconds(slots_.facts.now - task.created) >= policy_.monitor)
      return task.error;
    if (task.must_keep_running && task.outcome == "complete")
      return service_.spec.has_clients()
                 ? "it exited with 0, so nothing answers on its ports"
                 : "it exited with 0, but the version before it kept running. A program that "
                   "should exit needs restart: \"no\"";
    const SeenTask now = seen(task);
    if (now.report == nullptr) return std::nullopt;
    if (now.report->is_slow && !is_of_release()) {
      if (now.age >= slow_start_timeout) return now.report->error;
      slots_.plan_again(slow_start_timeout - now.age);
    }
    const bool ends_early =
        now.report->failures > 0 && milliseconds(now.report->first_failure_after) < policy_.monitor;
    if (!ends_early && !now.is("rejected")) return std::nullopt;
    if (!now.report->error.empty()) return now.report->error;
    return now.is("complete") ? "it exited with 0" : "it exited and was restarted";
  }

  /// False when the update has been rolled back: the next plan goes on with the other settings.
  bool survives_failures() {
    std::string last_failure;
    for (ServiceTask& task : service_.tasks) {
      if (!task.is_wanted() || task.has_failed || !is_of_update(task)) continue;
      const std::optional<std::string> failure = failure_of(task);
      if (!failure) continue;
      task.has_failed = true;
      ++update_.failures;
      if (const TaskReport* const report = seen(task).report) update_.output = report->output;
      last_failure = " due to failure or early termination of task " + task.id + ": " +
                     shortened(*failure, 300);
    }
    const double allowed = policy_.max_failure_ratio * static_cast<double>(slots_.all.size());
    if (last_failure.empty() || static_cast<double>(update_.failures) <= allowed ||
        policy_.failure_action == "continue")
      return true;
    // A new version of a secret has no previous specification to go back to.
    const bool rolls_back = policy_.failure_action == "rollback" && !update_.is_rollback() &&
                            !is_of_release() && service_.current().files == files_before();
    const std::string output = update_.output;
    if (rolls_back && roll_back(service_, "update rolled back" + last_failure, slots_.facts.now)) {
      update_.output = output;
      service_.previous_spec = json();
      service_.previous_revision.clear();
      return false;
    }
    update_.message = (update_.is_rollback() ? "rollback paused" : "update paused") + last_failure;
    update_.state = update_.is_rollback() ? "rollback_paused" : "paused";
    return true;
  }

  /// The current files, with the versions that the outdated tasks have of them.
  std::map<std::string, std::int64_t> files_before() const {
    auto files = service_.current().files;
    for (const ServiceTask& task : service_.tasks) {
      if (!task.is_wanted()) continue;
      for (const auto& [key, version] : service_.revision_of(task).files) {
        if (files.contains(key)) files[key] = std::min(files[key], version);
      }
    }
    return files;
  }

  /// A predecessor is never stopped for a successor that is not ready.
  void hand_over(ServiceTask& old, ServiceTask& next) {
    if (next.revision != service_.revision || (next.host.empty() && !slots_.is_due(old))) {
      slots_.stop(next);
    } else if (seen(next).is(next.starts_first ? "running" : "ready") ||
               (next.outcome == "complete" && !(next.must_keep_running && next.has_failed))) {
      slots_.stop(old);
    }
  }

  /// Whether the slot counts against the parallelism.
  bool is_busy(const TaskSlots::Tasks& tasks) {
    ServiceTask& next = *tasks.back();
    if (next.replaces == 0 || next.revision != service_.revision || next.has_failed ||
        slots_.presence_of(next) == Presence::lost)
      return false;
    // A task that only lacks a better host must not hold up the others.
    if (tasks.size() > 1) return !next.host.empty() || tasks.front()->revision != service_.revision;
    const SeenTask now = seen(next);
    const bool runs = now.is("running");
    if (runs && now.age < policy_.delay) slots_.plan_again(policy_.delay - now.age);
    if ((runs && now.age >= policy_.delay) || !next.outcome.empty()) next.replaces = 0;
    return next.replaces != 0;
  }

  bool may_replace(const ServiceTask& task) const {
    if (task.host.empty() || seen(task).report == nullptr) return false;
    // A global service's successor has to be created on the same host.
    return task.slot != 0 || slots_.facts.hosts.at(task.host).is_schedulable;
  }

  void add_successor(ServiceTask& old) {
    TaskScheduler& scheduler = slots_.scheduler;
    ServiceTask next = slots_.new_task(slot_of(old), service_.revision);
    next.replaces = old.serial;
    if (!seen(old).is("running") && !seen(old).is("starting")) {
      slots_.stop(old);
      slots_.place(next);
      slots_.add(std::move(next));
      return;
    }
    next.must_keep_running = is_of_release() && !update_.is_rollback() && !may_be_script();
    scheduler.set_replaced(old, true);
    const bool is_alone = slots_.settings.is_singleton || (scheduler.needs(old).wants_to_be_alone &&
                                                           scheduler.needs(next).wants_to_be_alone);
    next.starts_first = policy_.order.empty() ? !is_alone : policy_.order == "start-first";
    next.starts_first = next.starts_first && slots_.place(next);
    if (!next.starts_first) {
      // It may take its predecessor's room, and must have its data.
      const bool stays = scheduler.has_data(old) && scheduler.has_data(next);
      scheduler.count(old, -1);
      slots_.place(next, stays ? std::vector{old.host} : std::vector<std::string>());
      scheduler.count(old, 1);
    }
    slots_.add(std::move(next));
  }

  void complete_if_done() {
    for (const auto& [slot, tasks] : slots_.all) {
      const ServiceTask* const task = tasks.empty() ? nullptr : tasks.back();
      if (task == nullptr || task->has_failed || !task->outcome.empty()) continue;
      const Presence presence = slots_.presence_of(*task);
      // Those of lost and cordoned hosts follow when they can.
      const bool follows_later =
          presence == Presence::lost ||
          (task->slot == 0 && presence == Presence::up && task->revision != service_.revision &&
           !slots_.facts.hosts.at(task->host).is_schedulable);
      if (follows_later) continue;
      if (task->revision != service_.revision || tasks.size() > 1) return;
      if (!is_of_update(*task)) continue;
      const SeenTask now = seen(*task);
      if (!now.is("running")) return;
      if (now.age < policy_.monitor) return slots_.plan_again(policy_.monitor - now.age);
    }
    const std::string failed = update_.failures == 0 ? ""
                                                     : ", " + std::to_string(update_.failures) +
                                                           " of its tasks have failed";
    // Keep the reason of a rollback, which is all that tells what went wrong.
    update_.message = update_.is_rollback() ? "rollback completed (" + update_.message + ")"
                                            : "update completed" + failed;
    update_.state = update_.is_rollback() ? "rollback_completed" : "completed";
    update_.completed = slots_.facts.now;
  }

  TaskSlots& slots_;
  Service& service_;
  ServiceUpdate& update_;
  const model::UpdatePolicy& policy_;
};

}  // namespace

void plan_rolling_update(TaskSlots& slots) {
  UpdatePlanner(slots).plan();
}

}  // namespace dockherd::agent
