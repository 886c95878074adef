#include "agent/controllers/jobs/task_host.hpp"

#include <algorithm>

#include "agent/runtime/helper_containers.hpp"
#include "base/split.hpp"
#include "base/workload_names.hpp"
#include "engine_api/herd/host_facts.hpp"

namespace dockherd::agent {

namespace {

constexpr std::int64_t helpers_stay_seconds = 3'600;

/// Reads no more of the record than it needs to.
bool is_over(const Record& record, std::string_view id, std::int64_t serial) {
  if (!record.is_sure || find_text(record.body, "id") != id) return false;
  const json& running = member_at(record.body, {"progress", "running"});
  return member_at(record.body, {"progress", "serial"}) >= serial &&
         std::ranges::none_of(
             running, [serial](const json& each) { return member_at(each, {"serial"}) == serial; });
}

}  // namespace

TaskHost::TaskHost(Herd& herd, const Store& store, const TaskCreator& creator,
                   const OwnContainers& own_containers, const HelperContainers& helpers,
                   const WorkloadContainers& containers, const Reservations& reservations,
                   Leader& leader, ControlLoop& loop)
    : herd_(herd),
      store_(store),
      creator_(creator),
      own_containers_(own_containers),
      helpers_(helpers),
      containers_(containers),
      reservations_(reservations) {
  herd.events.container_event.connect([this](const docker_client::DockerEvent& event) {
    if (const auto run = runs_.find(event.name); run != runs_.end()) run->second->note(event);
  });
  herd.events.daemon_returned.connect([this] {
    for (const auto& [name, run] : runs_) run->note_daemon_restart();
  });
  leader.watch_records("tasks", [this] { follow_records(); });
  loop.add_for_host("leftovers", std::chrono::seconds(1), [this, &loop] {
    if (auto names = left_over(); !names.empty())
      loop.begin("leftovers", remove_all(std::move(names)));
  });
}

TaskHost::KnownJob* TaskHost::known(const std::string& id, const std::string& name) {
  if (!jobs_.contains(id)) {
    auto job = store_.read<Job>(jobs_prefix + name);
    if (!job || job->id != id || job->deleted != 0) return nullptr;
    jobs_[id].job = std::make_shared<const Job>(std::move(*job));
  }
  return &jobs_[id];
}

Result<json> TaskHost::round(const JobOrders& orders, const std::string& leader) {
  if (!herd_.own_status().daemon_up) return Error(errc::daemon_down, "its daemon does not answer");
  leader_ = leader;
  HostReport report;
  report.room = room();
  for (const auto& [id, order] : orders) {
    KnownJob* job = known(id, order.name);
    if (job == nullptr) continue;
    obey(*job, order);
    report.refusals[id] = refusal_of(*job);
    if (report.taken.contains(job->job->owner)) continue;
    report.taken[job->job->owner] = reservations_.usage_of(job->job->owner).value_or(Resources());
  }
  for (const auto& [name, run] : runs_) {
    if (run->outcome() && !run->is_dropped())
      report.outcomes[run->job().id].push_back(*run->outcome());
    if (!reservations_.shares().has(run->container())) continue;
    Resources need = need_of(run->job());
    need.task_slots = 0;
    report.room = sum(report.room, need);
    if (Resources& taken = report.taken[run->job().owner]; taken.containers > 0)
      taken = difference(taken, need);
  }
  return json(report);
}

void TaskHost::obey(KnownJob& job, const JobOrder& order) {
  for (const Attempt& attempt : order.attempts) {
    const std::string name = task_name(*job.job, attempt);
    if (attempt.serial <= job.serial || runs_.contains(name)) continue;
    const TimePoint now = herd_.clock.now();
    const bool waits_for_registry =
        now - job.lacks_image_since.value_or(now) < herd_.settings.pull_timeout;
    runs_[name] = std::make_shared<TaskRun>(herd_, creator_, own_containers_, helpers_, job.job,
                                            attempt, waits_for_registry);
    herd_.tasks.spawn("task", carry_out(name, runs_[name]));
  }
  job.serial = std::max(job.serial, order.serial);
  for (const auto& [name, run] : runs_) {
    if (run->job().id != job.job->id || run->attempt().serial > order.serial) continue;
    if (order.stops) run->cancel();
    if (std::count(order.attempts.begin(), order.attempts.end(), run->attempt()) == 0) run->drop();
  }
}

asio::awaitable<void> TaskHost::carry_out(std::string name, std::shared_ptr<TaskRun> run) {
  co_await run->run();
  if (const auto& outcome = run->outcome(); outcome && jobs_.contains(run->job().id)) {
    KnownJob& job = jobs_[run->job().id];
    job.lacks_image_since = run->lacks_image() && outcome->end == TaskEnd::returned
                                ? std::optional(job.lacks_image_since.value_or(herd_.clock.now()))
                                : std::nullopt;
    if (outcome->end != TaskEnd::returned) {
      job.backoff.reset();
    } else if (!outcome->reason.empty() && herd_.clock.now() >= job.refuses_until) {
      job.refusal = outcome->reason;
      job.refuses_until = herd_.clock.now() + job.backoff.next();
    }
    const std::string notice = quote_json(herd_.settings.hostname);
    for (const NodeId& leader : herd_.nodes.named(leader_)) {
      if (leader == herd_.self()) {
        herd_.events.notice_handlers.at(topic_task_ended)(leader, notice);
      } else {
        herd_.bus.notify(leader, topic_task_ended, notice);
      }
    }
  }
  co_await run->clean_up();
  runs_.erase(name);
}

std::string TaskHost::refusal_of(const KnownJob& known) const {
  const Job& job = *known.job;
  if (!herd_.own_status().schedulable) return "it is cordoned";
  if (herd_.own_status().is_disk_full) return "its disk is nearly full";
  if (auto closed = reservations_.why_closed()) return *closed;
  if (const std::int64_t left = herd_.settings.hours.seconds_left(herd_.clock.wall_now());
      left > 0 && left < job.time)
    return "its offered hours end before the task's time limit";
  json body = job.container;
  if (const auto rules = placement::read_create_rules(body); rules && rules->has_own_rules()) {
    const std::vector own(1, engine_api::facts_of(helpers_.daemon().node()));
    const placement::FilterOutcome outcome = placement::filter_hosts(*rules, own);
    if (outcome.fitting.empty())
      return outcome.refusals.empty() ? placement::no_host_text(outcome)
                                      : outcome.refusals.front().reason;
  }
  return herd_.clock.now() < known.refuses_until ? known.refusal : "";
}

/// The free resources, with the running tasks counted as taken.
Resources TaskHost::room() const {
  const NodeSettings& settings = herd_.settings;
  const NodeStatus& own = herd_.own_status();
  const Resources& reserved = reservations_.totals();
  const Resources managed = reservations_.shares().taken();
  const auto left = [&settings](std::int64_t all, std::int64_t taken, std::int64_t offered,
                                std::int64_t by_managed) {
    return std::min(placement::with_overcommit(all, settings.overcommit) - taken,
                    offered == 0 ? no_limit : offered - by_managed);
  };
  return {.memory_bytes = left(own.memory_bytes, reserved.memory_bytes, settings.offer.memory_bytes,
                               managed.memory_bytes),
          .nano_cpus = left(own.cpus * task_slot, reserved.nano_cpus, settings.offer.nano_cpus,
                            managed.nano_cpus),
          .containers = no_limit,
          .gpus = std::ssize(reservations_.shares().free_gpus()),
          .task_slots = settings.task_slots.value_or(own.cpus) * task_slot};
}

void TaskHost::follow_records() {
  const auto record_of = [this](const Job& job) {
    auto record = store_.find(jobs_prefix + job.name);
    return record && (!record->is_sure || find_text(record->body, "id") == job.id) ? record
                                                                                   : nullptr;
  };
  for (const auto& [name, run] : runs_) {
    const auto record = record_of(run->job());
    if (!record || is_over(*record, run->job().id, run->attempt().serial)) run->drop();
  }
  std::erase_if(jobs_, [&](const auto& each) { return !record_of(*each.second.job); });
}

bool TaskHost::is_left_over(const WorkloadContainer& container) const {
  const auto record = store_.find(jobs_prefix + container.label(job_label));
  if (!record || runs_.contains(container.name)) return false;
  if (container.name.starts_with("dockherd-job-" + find_text(record->body, "id"))) {
    const std::chrono::seconds age(wall_seconds(herd_) - container.created);
    return age.count() > helpers_stay_seconds || age > herd_.clock.now() - herd_.started;
  }
  const std::string mark = container.label(task_label);
  const auto [id, serial] = halves_of(halves_of(mark, '-').second, '.');
  return is_task(container.name, mark) && is_over(*record, id, digits_of(serial));
}

std::vector<std::string> TaskHost::left_over() const {
  std::vector<std::string> names;
  for (const auto& [id, container] : containers_.all()) {
    if (is_left_over(container)) names.push_back(container.name);
  }
  return names;
}

asio::awaitable<Result<void>> TaskHost::remove_all(std::vector<std::string> names) {
  const HostDaemon own = helpers_.daemon();
  for (const std::string& name : names) {
    co_await own.discard(name);
    co_await own.remove("/volumes/" + name);
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> TaskHost::clear(Workload job) {
  if (jobs_.contains(job.id)) jobs_[job.id].serial = no_limit;
  const auto is_its = [&job](const auto& run) { return run.second->job().id == job.id; };
  for (const auto& run : runs_)
    if (is_its(run)) run.second->drop();
  while (std::ranges::any_of(runs_, is_its))
    co_await herd_.clock.sleep_for(std::chrono::milliseconds(20));
  co_return co_await helpers_.remove_all_of(job.id);
}

}  // namespace dockherd::agent
