#include "agent/controllers/services/service_plan.hpp"

#include <algorithm>

#include "agent/controllers/services/short_runs.hpp"
#include "agent/controllers/services/update_plan.hpp"

namespace dockherd::agent {

namespace {

/// A slot is tried on so many hosts in a row, and after a while on others.
constexpr std::size_t most_hosts_tried = 8;
constexpr std::chrono::seconds rejections_count_for{60};
/// Other services may have made room by then.
constexpr std::chrono::seconds pending_tried_after{2};

void note_home(TaskSlots& slots, const ServiceTask& task, const TaskReport& report) {
  std::string home = report.only_on.size() == 1 ? report.only_on.front() : "";
  if (report.state == "moved" || !report.container.empty()) home = task.host;
  if (home.empty()) return;
  for (const std::string& volume : volumes_of(slots.service, task, slots.scheduler.needs(task)))
    slots.service.homes[home_key(volume, task)] = home;
}

/// A host can lose its power after a task has begun to write, and before its report is recorded.
/// Unless the volumes are known to be elsewhere, they count as that host's.
void presume_home(TaskSlots& slots, const ServiceTask& task) {
  const Presence presence = slots.presence_of(task);
  if (task.host.empty() || task.desired == DesiredState::ready || task.outcome == "rejected" ||
      presence == Presence::up || !slots.scheduler.home_of(task).empty())
    return;
  for (const std::string& volume : volumes_of(slots.service, task, slots.scheduler.needs(task)))
    slots.service.homes[home_key(volume, task)] = task.host;
}

/// Writes into the record what must outlive the hosts' agents.
void take_reports(TaskSlots& slots) {
  Service& service = slots.service;
  for (ServiceTask& task : service.tasks) {
    const SeenTask seen = slots.facts.seen(task);
    if (task.gone != 0) continue;
    if (!seen.is("rejected")) presume_home(slots, task);
    if (seen.is("moved") && task.slot != 0) {
      slots.change(task, [&] { task.host = seen.report->moved_to; });
    } else if (!task.is_wanted()) {
      if (seen.is("shutdown") || slots.presence_of(task) == Presence::forgotten)
        task.gone = slots.facts.now;
      continue;
    } else if (seen.report != nullptr && seen.report->is_final && task.outcome.empty()) {
      slots.change(task, [&] { task.outcome = seen.report->state; });
      task.error = seen.report->error;
    }
    if (task.outcome == "complete" && !task.must_keep_running) service.has_completed = true;
    if (seen.report != nullptr && seen.report->is_listening) service.has_listened = true;
    if (seen.report != nullptr) note_home(slots, task, *seen.report);
  }
  std::erase_if(service.homes, [&slots](const auto& home) {
    const auto host = slots.facts.hosts.find(home.second);
    return host != slots.facts.hosts.end() && host->second.presence == Presence::forgotten;
  });
}

/// A user who scales the service to 0 may remove its volumes, and one who forgets a host gives its
/// volumes up.
void note_volumes_in_use(TaskSlots& slots) {
  Service& service = slots.service;
  const std::set<std::string> before = std::exchange(service.volumes_in_use, {});
  const bool is_scheduled = !slots.settings.schedule.empty();  // It keeps its volumes between runs.
  for (const ServiceTask& task : service.tasks) {
    if (service.homes.empty() || !(is_scheduled ? task.is_wanted() : task.is_active())) continue;
    const bool runs = slots.facts.seen(task).is("running") || task.outcome == "complete";
    for (const std::string& volume : volumes_of(service, task, slots.scheduler.needs(task))) {
      const std::string key = home_key(volume, task);
      if (service.homes.contains(key) && (runs || before.contains(key)))
        service.volumes_in_use.insert(key);
    }
  }
}

void drop_slot(TaskSlots& slots, const SlotKey& slot) {
  const TaskSlots::Tasks tasks = slots.all.at(slot);
  for (ServiceTask* task : tasks) slots.stop(*task);
  slots.all.erase(slot);
}

/// Drops those that do not run, then those of the hosts with the most. Slots with volumes go from
/// the highest down, so that the lower ones keep their data.
void drop_surplus(TaskSlots& slots, std::size_t wanted) {
  if (slots.all.size() <= wanted) return;
  std::map<std::string, std::size_t> seen_on;
  std::vector<std::tuple<bool, std::size_t, SlotKey>> ranked;  // The greatest goes first.
  for (const auto& [slot, tasks] : slots.all) {
    const ServiceTask& task = *tasks.front();
    const bool has_data = slots.scheduler.has_data(task);
    ranked.emplace_back(!has_data && !slots.facts.seen(task).is("running"),
                        has_data ? 0 : seen_on[task.host]++, slot);
  }
  std::ranges::sort(ranked);
  for (; ranked.size() > wanted; ranked.pop_back())
    drop_slot(slots, std::get<SlotKey>(ranked.back()));
}

void fit_replicas(TaskSlots& slots) {
  const std::size_t wanted = slots.service.is_removed ? 0 : slots.settings.replicas;
  drop_surplus(slots, wanted);
  std::size_t most = wanted;
  if (slots.settings.is_job) {
    const auto has_ended = [](const auto& slot) { return !slot.second.front()->outcome.empty(); };
    const auto ended = static_cast<std::size_t>(std::ranges::count_if(slots.all, has_ended));
    most = std::min(wanted, ended + std::min(wanted, slots.settings.most_at_once));
  }
  for (std::int64_t number = 1; slots.all.size() < most; ++number)
    slots.all.try_emplace({number, ""});
}

/// A job that is changed runs again from its beginning.
void drop_earlier_iterations(TaskSlots& slots) {
  for (const auto& [slot, tasks] : std::map(slots.all)) {
    if (tasks.front()->revision != slots.service.revision) drop_slot(slots, slot);
  }
}

/// The tasks of a run stay until the next one begins, whatever becomes of the specification.
void fit_schedule(TaskSlots& slots) {
  Service& service = slots.service;
  service.update = {};
  for (const auto& [slot, tasks] : std::map(slots.all)) {
    if (!service.revision_of(*tasks.front()).service_labels.contains(model::schedule_label))
      drop_slot(slots, slot);
  }
  drop_surplus(slots, slots.settings.replicas);
  if (!begins_scheduled_run(slots)) return;
  drop_surplus(slots, 0);
  fit_replicas(slots);
}

/// Dependencies count once for each revision. After that a lost task is replaced at once, whatever
/// has become of them.
void check_dependencies(Service& service, const ServiceFacts& facts) {
  service.waits_for.clear();
  // One that is scaled to nothing starts in order again.
  if (service.spec.is_replicated() && service.spec.settings.replicas == 0 &&
      !service.spec.dependencies.empty())
    return service.released_revision.clear();
  if (service.is_removed || service.released_revision == service.revision) return;
  service.waits_for = unmet_dependency(service, facts.find, facts.seen);
  if (service.waits_for.empty()) service.released_revision = service.revision;
}

void fit_hosts(TaskSlots& slots) {
  for (const auto& [name, host] : slots.facts.hosts) {
    const SlotKey slot(0, name);
    const bool is_meant = !host.is_drained && why_excluded(slots.settings, host).empty();
    if (host.presence == Presence::up && is_meant && host.is_schedulable)
      slots.all.try_emplace(slot);
    const bool is_over =
        host.presence == Presence::forgotten || (host.presence == Presence::up && !is_meant);
    if (is_over && slots.all.contains(slot)) drop_slot(slots, slot);
  }
}

/// While an update is paused, a task's stand-in does not get the settings that have failed. Nor
/// does it get those that must wait for another service.
const std::string& revision_after(const Service& service, const ServiceTask& task) {
  return service.update.is_paused() ||
                 (!service.waits_for.empty() && task.revision == service.released_revision)
             ? task.revision
             : service.revision;
}

/// A task with volumes waits for its host, as it would start empty elsewhere.
bool is_lost(TaskSlots& slots, const ServiceTask& task) {
  const Presence presence = slots.presence_of(task);
  const bool is_current = task.revision == slots.service.revision;
  // What has completed is not repeated.
  if (slots.scheduler.has_lost_its_data(task) && !(is_current && task.outcome == "complete"))
    return true;
  if (presence != Presence::lost)
    return presence == Presence::forgotten && !(is_current && task.outcome == "complete");
  return task.slot != 0 && (task.outcome.empty() || !is_current) &&
         slots.scheduler.home_of(task) != task.host;
}

/// A successor that has failed cannot take the place of a lost task, so it goes, too.
void give_up(TaskSlots& slots, ServiceTask& task) {
  slots.stop(task);
  task.outcome = "orphaned";
  const bool has_failed_over = slots.scheduler.has_lost_its_data(task);
  task.error = has_failed_over ? "its volume has failed over" : "its host is lost";
  task.drains = !has_failed_over;  // It gets clients again when its host returns.
  const TaskSlots::Tasks& rest = slots.all.at(slot_of(task));
  if (!rest.empty() && rest.front()->has_failed && rest.front()->serial > task.serial)
    slots.stop(*rest.front());
}

/// Gives the slot to another host, if there is one.
void leave_rejecting_host(TaskSlots& slots, ServiceTask& task) {
  const SeenTask seen = slots.facts.seen(task);
  if (!seen.is("rejected") || task.slot == 0) return;
  if (seen.report->waits_for_data && seen.report->only_on.empty())
    return slots.plan_again(pending_tried_after);
  ServiceTask next = slots.new_task(slot_of(task), task.revision);
  next.replaces = task.replaces;
  next.starts_first = task.starts_first;
  next.must_keep_running = task.must_keep_running;
  if (seen.age < rejections_count_for) next.avoids = task.avoids;
  next.avoids.push_back(task.host);
  slots.scheduler.count(task, -1);
  const bool is_placed =
      next.avoids.size() <= most_hosts_tried && slots.place(next, seen.report->only_on);
  slots.scheduler.count(task, 1);
  if (!is_placed) return slots.plan_again(pending_tried_after);
  const bool is_predecessor = slots.all.at(slot_of(task)).back() != &task;
  slots.stop(task);
  if (is_predecessor) return;
  if (const auto& rest = slots.all.at(slot_of(next)); !rest.empty())
    slots.scheduler.set_replaced(*rest.front(), true);
  slots.add(std::move(next));
}

/// Tries again to find a host for a task that has none.
void place_pending(TaskSlots& slots, ServiceTask& task, ServiceTask* predecessor) {
  TaskScheduler& scheduler = slots.scheduler;
  if (predecessor == nullptr) task.revision = revision_after(slots.service, task);
  const bool stays =
      predecessor != nullptr && scheduler.has_data(*predecessor) && scheduler.has_data(task);
  if (predecessor != nullptr) scheduler.count(*predecessor, -1);
  slots.change(task, [&] {
    slots.place(task, stays ? std::vector{predecessor->host} : std::vector<std::string>());
  });
  if (predecessor != nullptr) scheduler.count(*predecessor, 1);
}

/// A renamed service is new, but has the old one's `has_listened`. Its first tasks get no clients
/// until they are ready, as the old service is still there for them.
bool takes_over_clients(const Service& service, const ServiceFacts& facts) {
  return facts.is_deploying && service.has_listened && service.index == 1 && service.tasks.empty();
}

void tend_slot(TaskSlots& slots, const SlotKey& slot, bool takes_over) {
  std::string revision = slots.service.revision;
  const TaskSlots::Tasks& tasks = slots.all.at(slot);
  for (ServiceTask* task : TaskSlots::Tasks(tasks)) {
    if (!task->is_wanted()) continue;
    if (task->host.empty()) {
      place_pending(slots, *task, tasks.front() == task ? nullptr : tasks.front());
    } else if (is_lost(slots, *task)) {
      revision = revision_after(slots.service, *task);
      give_up(slots, *task);
    } else {
      leave_rejecting_host(slots, *task);
    }
  }
  if (tasks.empty()) {
    ServiceTask task = slots.new_task(slot, revision);
    task.starts_first = takes_over;
    slots.place(task);
    slots.add(std::move(task));
  }
  ServiceTask& first = *tasks.front();
  if (first.desired == DesiredState::ready && !slots.has_stopping(slot) &&
      !slots.is_held_back(first))
    first.desired = DesiredState::running;
}

/// Keeps the last task that each slot had before, and the revisions that are needed.
void drop_history(TaskSlots& slots) {
  Service& service = slots.service;
  std::map<SlotKey, std::int64_t> last_gone;
  for (const ServiceTask& task : service.tasks) {
    if (task.gone != 0 && !task.host.empty() && slots.all.contains(slot_of(task)) &&
        service.revision_of(task).service_id == service.id)
      last_gone[slot_of(task)] = task.serial;
  }
  slots.all.clear();  // Its pointers become invalid.
  std::erase_if(service.tasks, [&last_gone](const ServiceTask& task) {
    return task.gone != 0 && last_gone[slot_of(task)] != task.serial;
  });
  std::set<std::string> needed{service.revision, service.previous_revision};
  service.used.clear();
  for (const ServiceTask& task : service.tasks) {
    needed.insert(task.revision);
    if (task.gone == 0 && !task.host.empty()) service.used.insert(task.host);
    if (task.host.empty()) slots.plan_again(pending_tried_after);
  }
  for (const auto& [slot, host] : service.homes) service.used.insert(host);
  std::erase_if(service.revisions,
                [&needed](const auto& each) { return !needed.contains(each.first); });
}

}  // namespace

std::optional<Duration> plan_service(Service& service, const ServiceFacts& facts,
                                     TaskLedger& ledger) {
  {
    TaskSlots before(service, facts, ledger);
    take_reports(before);
  }
  check_dependencies(service, facts);
  TaskSlots slots(service, facts, ledger);
  if (slots.settings.is_one_off && is_abandoned_one_off(slots)) service.is_removed = true;
  const bool is_scheduled = !slots.settings.schedule.empty() && !service.is_removed;
  if (slots.settings.is_job) drop_earlier_iterations(slots);
  if (is_scheduled) {
    fit_schedule(slots);
  } else if (slots.settings.is_global && !service.is_removed) {
    fit_hosts(slots);
  } else {
    fit_replicas(slots);
  }
  const bool takes_over = takes_over_clients(service, facts);
  for (const auto& [slot, tasks] : slots.all) {
    if (!is_scheduled || tasks.empty() || tasks.front()->is_active())
      tend_slot(slots, slot, takes_over);
  }
  if (!service.is_removed && !slots.settings.is_job && !is_scheduled &&
      !slots.settings.is_one_off && service.waits_for.empty())
    plan_rolling_update(slots);
  note_volumes_in_use(slots);
  drop_history(slots);
  return slots.again;
}

}  // namespace dockherd::agent
