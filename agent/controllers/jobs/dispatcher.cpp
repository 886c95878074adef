#include "agent/controllers/jobs/dispatcher.hpp"

#include "agent/controllers/workloads/cluster.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "base/object_text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds round_interval{1};

Resources room_in(const trust::Quota& quota) {
  return {.memory_bytes = quota.memory_bytes.value_or(no_limit),
          .nano_cpus = quota.nano_cpus.value_or(no_limit),
          .containers = quota.containers.value_or(no_limit),
          .gpus = no_limit,
          .task_slots = no_limit};
}

}  // namespace

Dispatcher::Dispatcher(Herd& herd, Store& store, Leader& leader, ControlLoop& loop, JobBook& book)
    : herd_(herd),
      store_(store),
      leader_(leader),
      loop_(loop),
      book_(book),
      controller_(leader.watch_records("jobs", [this] { reconcile(); })) {
  // What the host's previous agent has said does not count any more.
  herd.events.peer_needs_state.connect(
      [this](const NodeId& peer) { hosts_.erase(herd_.hostname_of(peer)); });
  herd.events.on_notice(topic_task_ended, [this](const NodeId&, const std::string& body) {
    task_ended(string_of(body).value_or(""));
    return Result<void>();
  });
}

void Dispatcher::reconcile() {
  const std::map<std::string, JobBook::Entry> none;
  look(leader_.is_here() ? book_.read() : none);
}

void Dispatcher::task_ended(const std::string& host) {
  if (hosts_.contains(host)) hosts_[host]->next_round = {};
  controller_.wake();
}

JobProgress Dispatcher::with_outcomes(const Job& job) {
  const TimePoint now = herd_.clock.now();
  JobProgress progress = being_written_.contains(job.id) ? being_written_[job.id] : job.progress;
  for (const auto& [name, host] : hosts_) {
    if (!host->report || !host->report->outcomes.contains(job.id)) continue;
    for (const Outcome& outcome : host->report->outcomes[job.id])
      progress.finish(outcome, job.retries);
  }
  for (const Attempt& attempt : job.progress.running) {
    const bool is_silent =
        now - heard_.try_emplace(attempt.host, now).first->second > herd_.settings.lost_task_after;
    if (store_.is_forgotten(attempt.host) ||
        (is_silent && (!job.holds_lost || progress.is_cancelled)))
      progress.finish({TaskEnd::lost, "its host was lost", -1, "", attempt}, job.retries);
  }
  return progress;
}

/// Why no task of the job may start.
std::string Dispatcher::hold_on(const Job& job, JobProgress& progress,
                                const std::map<std::string, JobBook::Entry>& jobs) const {
  if (progress.is_cancelled) return "it is being cancelled";
  if (progress.left() == 0) return "";
  for (const std::string& name : progress.is_released ? std::vector<std::string>() : job.after) {
    const std::string state = jobs.contains(name) ? jobs.at(name).job->state() : "deleted";
    if (state != "done" || !jobs.at(name).record->is_sure)
      return fmt::format("it comes after {} ({})", name.substr(0, name.find('.')), state);
  }
  progress.is_released = true;
  if (job.cluster.empty()) return "";
  const auto record = store_.find(clusters_prefix + job.cluster);
  if (!record || find_text(record->body, "id") != job.cluster_id ||
      amount_at(record->body, {"deleted"}) != 0)
    return "its cluster is deleted";
  if (!find_text(record->body, "stopped").empty()) return "its cluster is stopped";
  if (member_at(record->body, {"is_up"}) != true) return "its cluster is not up yet";
  const std::string home = find_text(record->body, "home");
  return home.empty() || hosts_.contains(home) ? ""
                                               : "its files are on " + home + ", which is away";
}

void Dispatcher::look(const std::map<std::string, JobBook::Entry>& jobs) {
  std::vector<std::shared_ptr<const Job>> open, sure;
  for (const auto& [name, entry] : jobs) {
    const Job& job = *entry.job;
    if (job.progress.ended != 0 || job.deleted != 0 || !job.schedule.empty()) continue;
    open.push_back(entry.job);
    if (leader_.is_sure_of(*entry.record)) sure.push_back(entry.job);
  }
  if (open.empty()) {
    hosts_.clear();
    heard_.clear();
    return;
  }
  begin_rounds(sure);
  std::map<std::string, const HostReport*> reports;
  for (const auto& [name, host] : hosts_)
    if (host->report) reports[name] = &*host->report;
  std::vector<QueuedJob> queue;
  std::map<std::string, Resources> quotas;
  const std::set<std::string> present = working_hosts(herd_);
  bool is_cut_off = true;
  for (const auto& job : open) {
    queue.push_back({job, with_outcomes(*job)});
    JobProgress& progress = queue.back().progress;
    progress.why = store_.why_stuck(*jobs.at(job->name).record, present);
    is_cut_off = is_cut_off && !progress.why.empty();
    if (progress.why.empty()) progress.why = hold_on(*job, progress, jobs);
    quotas.emplace(job->owner, room_in(quota_of(herd_, job->owner)));
  }
  // This agent may be the one that is cut off, so other hosts do not count as lost.
  if (is_cut_off) return heard_.clear();
  hand_out(queue, reports, std::move(quotas), wall_seconds(herd_));
  for (QueuedJob& next : queue) {
    JobProgress& progress = next.progress;
    const std::string key = jobs_prefix + next.job->name;
    if (progress.running.empty() && (progress.left() == 0 || progress.is_cancelled)) {
      progress.ended = wall_seconds(herd_);
      progress.is_told = herd_.settings.webhook.empty();
      progress.why.clear();
    }
    if (progress == next.job->progress || !loop_.is_free(key) ||
        !store_.leads(*jobs.at(next.job->name).record))
      continue;
    being_written_[next.job->id] = progress;
    loop_.begin(key, write(std::move(next)));
  }
}

asio::awaitable<Result<void>> Dispatcher::write(QueuedJob next) {
  const Job& job = *next.job;
  const RecordEdit edit = [&](json& body) -> Result<void> {
    if (find_text(body, "id") != job.id) return conflict("it is gone");
    auto now = struct_from<Job>(body, job.name);
    if (!now) return now.error();
    if (now->deleted != 0 || now->progress != job.progress) return conflict("it has changed");
    for (const Attempt& attempt : next.progress.running) now->used.insert(attempt.host);
    body["progress"].update(next.progress);
    body["used"] = now->used;
    return {};
  };
  auto written = co_await store_.try_change(jobs_prefix + job.name, edit, next.progress.ended != 0);
  being_written_.erase(job.id);
  if (written && next.progress.ended != 0)
    herd_.log->info("job ended name={} tasks={} failed={}", job.name, job.tasks,
                    next.progress.failed.size());
  co_return written;
}

void Dispatcher::begin_rounds(const std::vector<std::shared_ptr<const Job>>& jobs) {
  JobOrders plain;
  std::map<std::string, JobOrders> by_host;
  for (const auto& job : jobs) {
    const JobOrder& order =
        plain[job->id] = {job->name, job->progress.serial, {}, job->progress.is_cancelled};
    for (const Attempt& attempt : job->progress.running)
      by_host[attempt.host].try_emplace(job->id, order).first->second.attempts.push_back(attempt);
  }
  std::map<std::string, std::shared_ptr<Host>> present;
  // Two agents of one name would both run its attempts.
  std::multiset<std::string> agents;
  for (const auto& [node, status] : herd_.nodes.nodes()) agents.insert(status.hostname);
  for (const NodeId& node : working_agents(herd_)) {
    const std::string name = herd_.hostname_of(node);
    if (!herd_.nodes.find(node)->daemon_up || agents.count(name) > 1) continue;
    const auto host = present[name] =
        hosts_.contains(name) ? hosts_[name] : std::make_shared<Host>();
    if (host->is_asked) continue;
    JobOrders& orders = by_host[name];
    orders.insert(plain.begin(), plain.end());
    if (orders == host->orders && herd_.clock.now() < host->next_round) continue;
    host->orders = std::move(orders);
    host->is_asked = true;
    host->next_round = herd_.clock.now() + round_interval;
    herd_.tasks.spawn("round", round(node, name, host));
  }
  hosts_ = std::move(present);
}

asio::awaitable<void> Dispatcher::round(NodeId node, std::string name, std::shared_ptr<Host> host) {
  json body{{"orders", host->orders}, {"keeper", herd_.settings.hostname}};
  const auto answer =
      co_await ask_step(herd_, node, "round", std::move(body), herd_.settings.task_timeout);
  host->is_asked = false;
  host->report.reset();
  if (answer) {
    heard_[name] = herd_.clock.now();
    if (auto report = struct_from<HostReport>(*answer, "its report"); report) {
      host->report = std::move(*report);
    } else {
      herd_.log->warn("a host gets no tasks host={} error={}", loggable(name),
                      loggable(report.error().message, 256));
    }
  }
  controller_.wake();
}

}  // namespace dockherd::agent
