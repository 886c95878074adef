#include "agent/controllers/jobs/task_host.hpp"

#include <algorithm>

#include "agent/controllers/workloads/tools.hpp"
#include "base/split.hpp"
#include "base/workload_names.hpp"
#include "engine_api/herd/host_facts.hpp"

namespace dockherd::agent {

namespace {

/// A host that has returned a task takes none of its job for this long, doubled each time.
constexpr std::chrono::seconds first_refusal{2}, longest_refusal{120};
constexpr std::int64_t tools_stay_seconds = 3'600;

/// Reads no more of the card than it needs to.
bool is_over(const Card& card, std::string_view id, std::int64_t serial) {
  if (!card.is_sure || find_text(card.body, "id") != id) return false;
  const json& running = member_at(card.body, {"progress", "running"});
  return member_at(card.body, {"progress", "serial"}) >= serial &&
         std::none_of(running.begin(), running.end(),
                      [serial](const json& each) { return member_at(each, {"serial"}) == serial; });
}

}  // namespace

TaskHost::KnownJob* TaskHost::known(const std::string& id, const std::string& name) {
  if (!jobs_.contains(id)) {
    auto job = parts_.read<Job>(jobs_prefix + name);
    if (!job || job->id != id || job->deleted != 0) return nullptr;
    jobs_[id].job = std::make_shared<const Job>(std::move(*job));
  }
  return &jobs_[id];
}

Result<json> TaskHost::round(const JobOrders& orders, const std::string& keeper) {
  if (!herd_.own_status().daemon_up) return Error(errc::daemon_down, "its daemon does not answer");
  keeper_ = keeper;
  HostReport report;
  report.room = room();
  for (const auto& [id, order] : orders) {
    KnownJob* job = known(id, order.name);
    if (job == nullptr) continue;
    obey(*job, order);
    report.refusals[id] = refusal_of(*job);
    if (report.taken.contains(job->job->owner)) continue;
    const Resources taken = parts_.reservations.usage_of(job->job->owner).value_or(Resources());
    report.taken[job->job->owner] = {0, taken.nano_cpus, taken.memory_bytes, 0, taken.containers};
  }
  for (const auto& [name, run] : runs_) {
    if (run->outcome() && !run->is_dropped())
      report.outcomes[run->job().id].push_back(*run->outcome());
    if (!run->is_counted()) continue;
    TaskRoom need = need_of(run->job());
    need.slots = 0;
    report.room.add(need, 1);
    if (TaskRoom& taken = report.taken[run->job().owner]; taken.containers > 0) taken.add(need, -1);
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
    runs_[name] = std::make_shared<TaskRun>(parts_, job.job, attempt, waits_for_registry);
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
      job.pause = {};
    } else if (!outcome->reason.empty() && herd_.clock.now() >= job.refuses_until) {
      job.refusal = outcome->reason;
      job.pause = std::clamp<Duration>(2 * job.pause, first_refusal, longest_refusal);
      job.refuses_until = herd_.clock.now() + job.pause;
    }
    const std::string notice = quote_json(herd_.settings.hostname);
    for (const NodeId& keeper : herd_.nodes.named(keeper_))
      keeper == herd_.self() ? herd_.on_notice(topic_task_ended, notice)
                             : herd_.bus.notify(keeper, topic_task_ended, notice);
  }
  co_await run->clean_up();
  runs_.erase(name);
}

std::string TaskHost::refusal_of(const KnownJob& known) const {
  const Job& job = *known.job;
  if (!herd_.own_status().in_pool) return "it is out of the pool";
  if (auto closed = parts_.reservations.why_closed()) return *closed;
  if (const std::int64_t left = herd_.settings.hours.seconds_left(herd_.clock.wall_now());
      left > 0 && left < job.time)
    return "its hours end before a task's time";
  json body = job.container;
  if (const auto rules = placement::read_create_rules(body); rules && rules->has_own_rules()) {
    const std::vector own(1, engine_api::facts_of(parts_.hosts.self()));
    const placement::FilterOutcome outcome = placement::filter_hosts(*rules, own);
    if (outcome.fitting.empty())
      return outcome.refusals.empty() ? placement::no_host_text(outcome)
                                      : outcome.refusals.front().reason;
  }
  return herd_.clock.now() < known.refuses_until ? known.refusal : "";
}

/// With the tasks that it has.
TaskRoom TaskHost::room() const {
  const NodeSettings& settings = herd_.settings;
  const NodeStatus& own = herd_.own_status();
  const Resources& promised = parts_.reservations.totals();
  const placement::Offer guests = parts_.reservations.shares().taken();
  const auto left = [&settings](std::int64_t all, std::int64_t taken, std::int64_t offered,
                                std::int64_t by_guests) {
    return std::min(
        static_cast<std::int64_t>(static_cast<double>(all) * (1 + settings.overcommit)) - taken,
        offered == 0 ? no_limit : offered - by_guests);
  };
  return {
      settings.task_slots.value_or(own.cpus) * task_slot,
      left(own.cpus * task_slot, promised.nano_cpus, settings.offer.nano_cpus, guests.nano_cpus),
      left(own.memory_bytes, promised.memory_bytes, settings.offer.memory_bytes,
           guests.memory_bytes),
      std::ssize(parts_.reservations.shares().free_gpus()), no_limit};
}

void TaskHost::note(const docker_client::DockerEvent& event) {
  if (const auto run = runs_.find(event.name); run != runs_.end()) run->second->note(event);
}

void TaskHost::follow_cards() {
  const auto card_of = [this](const Job& job) {
    auto card = parts_.cards.find(jobs_prefix + job.name);
    return card && (!card->is_sure || find_text(card->body, "id") == job.id) ? card : nullptr;
  };
  for (const auto& [name, run] : runs_) {
    const auto card = card_of(run->job());
    if (!card || is_over(*card, run->job().id, run->attempt().serial)) run->drop();
  }
  std::erase_if(jobs_, [&](const auto& each) { return !card_of(*each.second.job); });
}

bool TaskHost::is_left_over(const WorkContainer& container) const {
  const auto card = parts_.cards.find(jobs_prefix + container.label(job_label));
  if (!card || runs_.contains(container.name)) return false;
  if (container.name.starts_with("dockherd-job-" + find_text(card->body, "id"))) {
    const std::chrono::seconds age(parts_.now() - container.created);
    return age.count() > tools_stay_seconds || age > herd_.clock.now() - herd_.started;
  }
  const std::string mark = container.label(task_label);
  const auto [id, serial] = halves_of(halves_of(mark, '-').second, '.');
  return is_task(container.name, mark) && is_over(*card, id, digits_of(serial));
}

asio::awaitable<void> TaskHost::sweep() {
  std::vector<std::string> names;
  for (const auto& [id, container] : parts_.containers) {
    if (is_left_over(container)) names.push_back(container.name);
  }
  for (const std::string& name : names) {
    const HostDaemon own(parts_);
    co_await own.discard(name);
    co_await own.remove("/volumes/" + name);
  }
}

asio::awaitable<Result<void>> TaskHost::clear(Work job) {
  if (jobs_.contains(job.id)) jobs_[job.id].serial = no_limit;
  const auto is_its = [&job](const auto& run) { return run.second->job().id == job.id; };
  for (const auto& run : runs_) {
    if (is_its(run)) run.second->drop();
  }
  while (std::any_of(runs_.begin(), runs_.end(), is_its))
    co_await parts_.pause(std::chrono::milliseconds(20));
  co_return co_await remove_all_of(parts_, job.id);
}

}  // namespace dockherd::agent
