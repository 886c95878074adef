#include "agent/controllers/standby/singleton_guard.hpp"

#include "agent/store/split_guard.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds singleton_lease_time{30};
constexpr std::chrono::milliseconds singleton_poll_interval{250};
constexpr std::chrono::minutes unused_record_lifetime{2};

}  // namespace

SingletonGuard::SingletonGuard(Herd& herd, Store& store, const Daemons& daemons,
                               ServiceBook& services, Fence& fence, const Leader& leader,
                               ControlLoop& loop)
    : herd_(herd),
      store_(store),
      daemons_(daemons),
      services_(services),
      fence_(fence),
      leader_(leader),
      loop_(loop),
      controller_(loop.add("singletons", [this] { return reconcile(); })) {
  store.changed().connect([this] { observe_records(); });
  services.changed.connect([this](const std::string& name) {
    singletons_.erase(name);
    const ServiceBook::Entry* const entry = services_.find(name);
    const auto has_label = [](const auto& revision) { return is_singleton(revision.second); };
    if (entry == nullptr || std::ranges::none_of(entry->service->revisions, has_label)) return;
    singletons_.insert(name);
    controller_.wake();
  });
  herd.events.container_listed.connect([this](const docker_client::ContainerSummary& listed) {
    const auto label = listed.labels.find(singleton_label);
    if (label == listed.labels.end() || label->second != "true") return;
    containers_.erase(listed.id);
    if (auto container = task_container_of(listed)) containers_[listed.id] = *std::move(container);
    controller_.wake();
  });
  herd.events.container_removed.connect([this](const std::string& id) { containers_.erase(id); });
}

void SingletonGuard::observe_records() {
  const std::map<std::string, Observed> before = std::exchange(records_, {});
  for (const Store::Version& version : store_.all(singletons_prefix)) {
    const auto record = body_of<SingletonRecord>(*version);
    if (!record) continue;
    const std::string service = version->key.substr(singletons_prefix.size());
    const auto known = before.find(service);
    const bool is_same = known != before.end() && known->second.record == *record;
    records_[service] = {*record, is_same ? known->second.since : herd_.clock.now()};
  }
  if (before.empty() && !records_.empty()) controller_.wake();
}

SingletonRecord SingletonGuard::record_of(const std::string& service) const {
  const auto found = records_.find(service);
  return found == records_.end() ? SingletonRecord() : found->second.record;
}

std::chrono::seconds SingletonGuard::lease_time_for(const std::string& service) const {
  Store::Version record = store_.find(singletons_prefix + service);
  if (!record) record = store_.find(services_prefix + service);
  const bool has_few_hosts = record && record->hosts.size() < replicas_of_a_record;
  return has_few_hosts ? std::chrono::seconds() : singleton_lease_time;
}

std::string SingletonGuard::why_blocked(const Service& service, const ServiceTask& task) const {
  if (!is_singleton(service.revision_of(task))) return "";
  const SingletonRecord holder = record_of(service.name);
  if (!holder.task.empty() && holder.task != task.id) {
    std::string why = "it is a singleton, and may still run on " + holder.host;
    if (holder.expires_after == 0 && herd_.nodes.named(holder.host).empty())
      why += ". If that host is gone for good: dockherd forget " + holder.host;
    return why;
  }
  const auto own = tasks_.find(task.id);
  if (own != tasks_.end() && herd_.clock.now() < own->second->may_run_elsewhere_until)
    return "it is a singleton, and has just run on another host";
  const bool has_lease = own != tasks_.end() && own->second->renewed &&
                         !own->second->lease.has_ended(herd_.clock.now());
  return has_lease ? "" : "it is a singleton, and waits for a quorum of hosts to let it run here";
}

/// Images pass labels on, so the service's record decides where it is known.
bool SingletonGuard::needs_lease(const TaskContainer& container) const {
  const ServiceBook::Entry* const entry = services_.find(container.service);
  const ServiceTask* const task =
      entry == nullptr ? nullptr : find_remaining_task(*entry->service, container.task);
  return task == nullptr || is_singleton(entry->service->revision_of(*task));
}

void SingletonGuard::watch_for_move(OwnTask& task, const std::string& container_name) const {
  const std::string& self = herd_.settings.hostname;
  const SingletonRecord record = record_of(task.service);
  bool is_elsewhere = record.task == task.id && record.host != self;
  for (const ContainerLocation& found : herd_.directory.named(container_name).candidates)
    is_elsewhere |= herd_.hostname_of(found.node) != self;
  if (is_elsewhere) task.may_run_elsewhere_until = herd_.clock.now() + singleton_lease_time;
}

void SingletonGuard::find_own_tasks() {
  const auto before = std::exchange(tasks_, {});
  const auto keep = [&](const std::string& id, const std::string& service) -> OwnTask& {
    std::shared_ptr<OwnTask>& task = tasks_[id];
    if (!task)
      task = before.contains(id) ? before.at(id) : std::make_shared<OwnTask>(OwnTask{id, service});
    return *task;
  };
  for (const std::string& name : singletons_) {
    const Service& service = *services_.find(name)->service;
    for (const ServiceTask& task : service.tasks) {
      if (task.host == herd_.settings.hostname && task.desired == DesiredState::running &&
          task.is_active() && is_singleton(service.revision_of(task)))
        watch_for_move(keep(task.id, name), service.name_of(task));
    }
  }
  for (const auto& [id, container] : containers_) {
    if (!container.runs() || !needs_lease(container)) continue;
    // It was started by the previous agent, or by a move.
    if (OwnTask& task = keep(container.task, container.service); !task.renewed)
      task.lease.inherit(herd_.clock.now(), lease_time_for(container.service));
  }
}

std::optional<Duration> SingletonGuard::reconcile() {
  if (singletons_.empty() && records_.empty() && containers_.empty() && tasks_.empty())
    return std::nullopt;
  if (herd_.clock.now() - herd_.started < records_known_after) return singleton_poll_interval;
  find_own_tasks();
  for (const auto& [id, task] : tasks_) renew_if_due(task);
  enforce_leases();
  remove_unused_records();
  return singleton_poll_interval;
}

/// A host without a working daemon lets its lease expire, so that the task can run elsewhere.
void SingletonGuard::renew_if_due(const std::shared_ptr<OwnTask>& task) {
  if (!herd_.own_status().daemon_up || fence_.is_stuck()) return;
  const std::chrono::seconds time = lease_time_for(task->service);
  const SingletonRecord record = record_of(task->service);
  const std::optional<TimePoint> renewed = task->renewed;
  if (!renewed || record.task != task->id || record.expires_after != time.count() ||
      (task->lease.end() && herd_.clock.now() - *renewed >= Lease::renewal_interval(time)))
    loop_.begin("lease/" + task->id, renew(task));
}

void SingletonGuard::enforce_leases() {
  Fence::Deadlines deadlines;
  for (const auto& [id, container] : containers_) {
    if (!tasks_.contains(container.task)) continue;
    const Lease& lease = tasks_.at(container.task)->lease;
    const bool has_ended = lease.has_ended(herd_.clock.now());
    if (const auto kill_time = lease.kill_time(); kill_time && (container.runs() || !has_ended))
      deadlines[id] = *kill_time;
    if (has_ended && container.runs() && herd_.own_status().daemon_up)
      loop_.begin("stop/" + id, stop(id, lease.grace()));
  }
  fence_.set(Fence::Owner::singletons, std::move(deadlines));
}

/// A service that this agent has not heard of, or cannot read, may still be a singleton.
bool SingletonGuard::is_confirmed_unused(const std::string& service) const {
  if (singletons_.contains(service)) return false;
  const Record last = store_.last_of(services_prefix + service);
  return (last.is_sure || last.is_void) &&
         (last.body.is_null() || services_.find(service) != nullptr);
}

void SingletonGuard::remove_unused_records() {
  if (!leader_.is_here()) return;
  for (const auto& [service, observed] : std::map(records_)) {
    const std::string key = singletons_prefix + service;
    if (herd_.clock.now() - observed.since < unused_record_lifetime ||
        !is_confirmed_unused(service))
      continue;
    const RecordEdit remove = [unused = json(observed.record)](json& body) {
      if (body == unused) body = json();
      return Result<void>();
    };
    loop_.begin(key, store_.try_change(key, remove, false), singleton_lease_time);
  }
}

asio::awaitable<bool> SingletonGuard::may_take_over(std::shared_ptr<OwnTask> task,
                                                    Observed holder) {
  const bool has_expired = holder.record.has_expired(herd_.clock.now() - holder.since);
  const auto allows_it = [&](const Service& service) {
    const ServiceTask* const own = find_remaining_task(service, task->id);
    return own != nullptr && own->is_wanted() &&
           (has_expired || find_remaining_task(service, holder.record.task) == nullptr);
  };
  const ServiceBook::Entry* const known = services_.find(task->service);
  if (known == nullptr || !allows_it(*known->service)) co_return false;
  // This agent's version may be older than the holder, so it reads the service from a quorum.
  bool is_allowed = false;
  const RecordEdit read = [&](json& body) {
    const auto service = service_from(body, task->service);
    is_allowed = service && allows_it(*service);
    return Result<void>();
  };
  const auto was_read = co_await store_.change(services_prefix + task->service, read);
  co_return was_read.has_value() && is_allowed;
}

asio::awaitable<Result<void>> SingletonGuard::renew(std::shared_ptr<OwnTask> task) {
  const std::string key = singletons_prefix + task->service;
  if (auto allowed = may_create_record(herd_, store_, key); !allowed) co_return allowed;
  SingletonRecord abandoned;
  if (!may_hold(record_of(task->service), task->id, abandoned)) {
    const Observed holder = records_.at(task->service);
    const bool is_free = co_await may_take_over(task, holder);
    if (!is_free) co_return Result<void>();
    abandoned = holder.record;
  }
  const std::chrono::seconds time = lease_time_for(task->service);
  const RecordEdit edit = [&](json& body) -> Result<void> {
    const auto record =
        body.is_null() ? SingletonRecord() : struct_from<SingletonRecord>(body, key);
    if (!record) return record.error();
    if (!may_hold(*record, task->id, abandoned))
      return Error(errc::declined, "another task has the lease");
    body = SingletonRecord{task->id, herd_.settings.hostname, record->renewals + 1, time.count()};
    return {};
  };
  const TimePoint began = herd_.clock.now();
  task->lease.attempt(began, time);
  auto writing = store_.find(key) == nullptr ? change_or_create(herd_, store_, key, edit)
                                             : store_.try_change(key, edit, true);
  if (auto written = co_await std::move(writing); !written) co_return written;
  task->lease.renewed(began, time);
  task->renewed = began;
  controller_.wake();
  co_return Result<void>();
}

asio::awaitable<Result<void>> SingletonGuard::stop(std::string container,
                                                   std::chrono::seconds grace) {
  herd_.log->warn("stopping a singleton, because its lease cannot be renewed name={}",
                  herd_.name_of(container));
  const HostDaemon own = daemons_.own();
  co_return co_await own.tell(container, "stop?t=" + std::to_string(grace.count()));
}

}  // namespace dockherd::agent
