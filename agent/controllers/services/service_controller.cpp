#include "agent/controllers/services/service_controller.hpp"

#include <algorithm>

#include "agent/controllers/services/project_record.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/services/service_changes.hpp"
#include "agent/controllers/services/service_plan.hpp"
#include "agent/controllers/services/swarm_ids.hpp"

namespace dockherd::agent {

namespace {

/// No event tells that a host has been away for long enough.
constexpr std::chrono::milliseconds hosts_look{250};

}  // namespace

ServiceController::ServiceController(Herd& herd, Store& store, Leader& leader, ControlLoop& loop,
                                     ServiceBook& book, SwarmHosts& hosts, TaskTable& tasks,
                                     VolumeBook& volumes)
    : herd_(herd),
      store_(store),
      leader_(leader),
      loop_(loop),
      book_(book),
      hosts_(hosts),
      tasks_(tasks),
      volumes_(volumes) {
  ControlLoop::Controller& controller =
      loop.add("services", [this] { return reconcile(); }).woken_by(loop.key_freed);
  const auto plan_soon = [this, &controller](const std::string& name) {
    planned_until_.erase(name);
    if (const auto others = dependents_.extract(name))
      for (const std::string& other : others.mapped()) planned_until_.erase(other);
    controller.wake();
  };
  book.changed.connect(plan_soon);
  tasks.changed.connect(plan_soon);
  volumes.changed.connect([this, &controller] {
    if (!read_primaries()) return;
    planned_until_.clear();
    controller.wake();
  });
}

bool ServiceController::read_primaries() {
  std::map<std::string, TaskLedger::Primary> now;
  for (const auto& [key, group] : volumes_.all()) {
    if (!group->guards || !group->moving_to.empty()) continue;
    TaskLedger::Primary primary{group->primary, {}};
    for (const FormerHost& former : group->former) {
      if (former.was_primary && group->record->is_sure) primary.former.insert(former.host);
    }
    for (const auto& [name, volume] : group->volumes) now[name] = primary;
  }
  return std::exchange(primaries_, now) != now;
}

ServiceController::FileVersions ServiceController::file_versions() const {
  FileVersions versions;
  for (const std::string& prefix : {secrets_prefix, configs_prefix}) {
    for (const Store::Version& record : store_.all(prefix)) {
      if (record->is_sure)
        versions[record->key] = static_cast<std::int64_t>(amount_at(record->body, {"version"}));
    }
  }
  return versions;
}

TaskLedger ServiceController::ledger() const {
  TaskLedger ledger;
  ledger.primaries = primaries_;
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    ledger.hosts[status.hostname].reserved.containers =
        static_cast<std::int64_t>(herd_.directory.count(node)) -
        tasks_.containers_on(status.hostname);
  }
  for (const auto& [name, entry] : book_.all()) {
    const auto newer = being_written_.find(name);
    ledger.count_all(newer == being_written_.end() ? *entry.service : *newer->second);
  }
  return ledger;
}

std::optional<Duration> ServiceController::reconcile() {
  if (book_.all().empty()) return std::nullopt;
  if (!hosts_.leads()) {
    planned_until_.clear();
    return hosts_look;
  }
  ServiceHosts hosts = hosts_.all();
  FileVersions files = file_versions();
  if (hosts != known_hosts_ || files != known_files_) planned_until_.clear();
  known_hosts_ = std::move(hosts);
  known_files_ = std::move(files);
  const TimePoint now = herd_.clock.now();
  TimePoint next = now + hosts_look;
  std::optional<TaskLedger> taken;
  for (const auto& [name, entry] : book_.all()) {
    if (!leader_.is_sure_of(*entry.record)) continue;
    if (const auto until = planned_until_.find(name);
        until != planned_until_.end() && until->second > now) {
      next = std::min(next, until->second);
    } else if (loop_.is_free(entry.record->key)) {
      if (!taken) taken = ledger();
      plan(entry, *taken);
    }
  }
  return next - now;
}

void ServiceController::plan(const ServiceBook::Entry& entry, TaskLedger& ledger) {
  const Service& before = *entry.service;
  const auto service = std::make_shared<Service>(before);
  const FindService find = [&](const std::string& name) -> const Service* {
    if (name.empty()) return nullptr;
    dependents_[name].insert(before.name);
    const ServiceBook::Entry* const other = book_.find(name);
    // Not even an admin's task may get into the namespaces of an operator's.
    const bool is_known =
        other != nullptr && !other->service->is_removed &&
        (other->service->owner == before.owner ||
         (herd_.is_admins(before.owner) && herd_.is_admins(other->service->owner)));
    return is_known ? other->service.get() : nullptr;
  };
  const Store::Version project = store_.find(projects_prefix + before.spec.project);
  const ServiceFacts facts{known_hosts_,
                           std::bind_front(&TaskTable::seen, &tasks_),
                           wall_milliseconds(herd_.clock),
                           herd_.random(),
                           find,
                           project != nullptr && has_release_in_progress(*project)};
  if (!service->is_removed) follow_files(*service, known_files_, facts.now);
  const std::optional<Duration> again = plan_service(*service, facts, ledger);
  json body = entry.record->body;  // Members that later versions have added are kept.
  body.update(*service);
  if (service->is_removed && service->tasks.empty()) body = json();
  if (body == entry.record->body) {
    planned_until_[before.name] = again ? herd_.clock.now() + *again : TimePoint::max();
    return;
  }
  if (service->update.state != before.update.state)
    herd_.log->info("service {} name={}", loggable(service->update.message, 512), before.name);
  being_written_[before.name] = service;
  loop_.begin(entry.record->key, write(entry.record, before.name, std::move(body)));
}

/// A plan is dropped when a user has changed the service meanwhile. The new version is planned
/// then.
asio::awaitable<Result<void>> ServiceController::write(Store::Version from, std::string name,
                                                       json body) {
  const RecordEdit edit = [&from, &body](json& stored) {
    if (stored == from->body) stored = body;
    return Result<void>();
  };
  auto written = co_await store_.try_change(from->key, edit, true);
  being_written_.erase(name);
  co_return written;
}

std::map<std::string, std::string> ServiceController::preview_hosts(std::vector<Service> services) {
  const ServiceHosts hosts = hosts_.all();
  const ServiceFacts facts{hosts, std::bind_front(&TaskTable::seen, &tasks_),
                           wall_milliseconds(herd_.clock)};
  TaskLedger taken = ledger();
  std::map<std::string, std::string> chosen;
  for (Service& service : services) {
    plan_service(service, facts, taken);
    for (const ServiceTask& task : service.tasks) {
      if (task.is_wanted() && !task.host.empty()) chosen.emplace(service.name, task.host);
    }
  }
  return chosen;
}

}  // namespace dockherd::agent
