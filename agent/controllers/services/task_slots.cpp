#include "agent/controllers/services/task_slots.hpp"

#include <algorithm>

#include "agent/controllers/services/swarm_ids.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::agent {

TaskSlots::TaskSlots(Service& planned, const ServiceFacts& known, TaskLedger& ledger)
    : service(planned),
      facts(known),
      settings(planned.spec.settings),
      scheduler(planned, settings, known.hosts, ledger) {
  for (ServiceTask& task : service.tasks) {
    if (task.is_wanted()) all[slot_of(task)].push_back(&task);
    if (task.is_stopping() && task.outcome != "orphaned" && presence_of(task) < Presence::lost)
      stopping_.insert(slot_of(task));
  }
  for (const auto& [slot, tasks] : all) {
    if (tasks.size() > 1) scheduler.set_replaced(*tasks.front(), true);
  }
  partner_service_ = model::partner_service(service.current().service_labels);
  if (const Service* const other = facts.find(partner_service_))
    partners_ = partners_among(*other, facts.seen);
}

const Partner* TaskSlots::partner_of(const ServiceTask& task) const {
  if (partners_.empty()) return nullptr;
  if (task.slot != 0) {
    const Partner& partner = partners_[static_cast<std::size_t>(task.slot - 1) % partners_.size()];
    return partner.host.empty() ? nullptr : &partner;
  }
  const auto found = std::ranges::find(partners_, task.host, &Partner::host);
  return found == partners_.end() ? nullptr : &*found;
}

Presence TaskSlots::presence_of(const ServiceTask& task) const {
  const auto host = facts.hosts.find(task.host);
  if (host == facts.hosts.end()) return Presence::away;
  const bool is_single = !settings.is_global && settings.replicas == 1;
  return is_single && host->second.was_just_lost ? Presence::away : host->second.presence;
}

bool TaskSlots::is_due(const ServiceTask& task) const {
  const Partner* const partner = partner_of(task);
  return task.revision != service.revision ||
         (partner != nullptr && partner->mark != task.partner && task.outcome.empty()) ||
         (presence_of(task) == Presence::up &&
          !why_excluded(settings, facts.hosts.at(task.host)).empty());
}

ServiceTask TaskSlots::new_task(const SlotKey& slot, const std::string& revision) const {
  ServiceTask task;
  task.slot = slot.first;
  task.host = slot.second;
  task.revision = revision;
  task.created = facts.now;
  task.has_own_volumes = settings.most_on_a_host == 1 && settings.replicas > 1;
  return task;
}

bool TaskSlots::place(ServiceTask& task, std::vector<std::string> only_on) {
  if (task.slot == 0) only_on = {task.host};
  if (const Partner* const partner = partner_of(task)) {
    only_on = {partner->host};
    task.partner = partner->mark;
  } else if (!partner_service_.empty() && task.slot != 0) {
    task.error = "it waits for " + partner_service_ + " to start";
    return false;
  }
  const auto host = scheduler.choose(task, only_on);
  if (host) task.host = *host;
  const std::string home = scheduler.home_of(task);
  task.data_on = host && home != *host ? home : "";
  // A global service's task is bound to its host in any case, which then says what it lacks.
  task.error = host || task.slot == 0 ? "" : host.error().message;
  return host.has_value();
}

ServiceTask& TaskSlots::add(ServiceTask task) {
  task.serial = ++service.last_serial;
  task.id = swarm_id_of(std::to_string(facts.seed) + "/" + service.id + "/" +
                        std::to_string(task.serial));
  Tasks& tasks = all[slot_of(task)];
  const bool waits = !task.starts_first && (!tasks.empty() || has_stopping(slot_of(task)));
  task.desired = waits || is_held_back(task) ? DesiredState::ready : DesiredState::running;
  ServiceTask& added = service.tasks.emplace_back(std::move(task));
  tasks.push_back(&added);
  scheduler.count(added, 1);
  return added;
}

void TaskSlots::stop(ServiceTask& task) {
  Tasks& tasks = all.at(slot_of(task));
  scheduler.count(task, -1);
  std::erase(tasks, &task);
  if (!tasks.empty()) scheduler.set_replaced(*tasks.front(), false);
  const SeenTask seen = facts.seen(task);
  if (seen.is("failed") || seen.is("rejected")) {
    task.outcome = seen.report->state;
    task.error = seen.report->error;
  }
  const auto serves = [this](const ServiceTask& other) {
    return other.is_wanted() && facts.seen(other).is("running");
  };
  task.desired = DesiredState::shutdown;
  task.drains =
      !service.is_removed && seen.is("running") && std::ranges::any_of(service.tasks, serves);
  task.avoids.clear();
  if (task.host.empty() || presence_of(task) == Presence::forgotten) {
    task.gone = facts.now;
  } else if (presence_of(task) != Presence::lost && !scheduler.has_lost_its_data(task)) {
    stopping_.insert(slot_of(task));
  }
}

void TaskSlots::change(ServiceTask& task, const std::function<void()>& edit) {
  scheduler.count(task, -1);
  edit();
  scheduler.count(task, 1);
}

}  // namespace dockherd::agent
