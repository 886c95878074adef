#include "agent/controllers/jobs/job_actions.hpp"

#include "agent/controllers/jobs/job_calendar.hpp"
#include "agent/controllers/jobs/job_fields.hpp"
#include "agent/controllers/jobs/job_request.hpp"
#include "agent/controllers/workloads/deletion.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "placement/schedule.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds longest_gathering{30};
constexpr std::size_t most_jobs_before = 100;

}  // namespace

json JobActions::row(const Record& record, const Job& job, const trust::Principal& caller,
                     const std::set<std::string>& present) const {
  std::string why = job.progress.why;
  for (const Attempt& attempt : job.progress.running) {
    if (why.empty() && !present.contains(attempt.host))
      why = "task " + std::to_string(attempt.task) + " is on " + attempt.host + ", which is away";
  }
  if (why.empty() && job.state() == "waiting") why = "it has just been submitted";
  if (const std::vector<std::string> away =
          job.deleted == 0 ? std::vector<std::string>() : hosts_away(herd_, store_, job);
      !away.empty())
    why = "it has files on " + away.front() + ", which is away";
  if (std::string stuck = store_.why_stuck(record, present);
      !stuck.empty() && job.progress.ended == 0)
    why = std::move(stuck);
  json shown = row_of(job, caller);
  shown.update(job.summary());
  const auto schedule =
      job.progress.is_cancelled ? std::nullopt : placement::Schedule::of(job.schedule);
  shown.update({{"why", why},
                {"image", find_text(job.container, "Image")},
                {"cluster", job.cluster},
                {"priority", job.priority},
                {"schedule", job.schedule},
                {"part_of", job.part_of},
                {"next", schedule ? schedule->next_after(wall_seconds(herd_)) : 0},
                {"expires", job.progress.ended == 0
                                ? 0
                                : job.progress.ended + std::chrono::seconds(jobs_stay).count()}});
  return shown;
}

json JobActions::list(const trust::Principal& caller) {
  json answer{{"jobs", json::array()}, {"keeper", leader_.host()}};
  const std::set<std::string> present = working_hosts(herd_);
  const auto& readable = book_.read();
  for (const auto& record : store_.all(jobs_prefix)) {
    if (!may_see(caller, *record)) continue;
    const auto entry = readable.find(record->key.substr(jobs_prefix.size()));
    if (entry != readable.end()) {
      answer["jobs"].push_back(row(*record, *entry->second.job, caller, present));
    } else {
      answer["unreadable"].push_back(body_of<Job>(*record).error().message);
    }
  }
  return answer;
}

Result<json> JobActions::inspect(const std::string& name, const trust::Principal& caller) const {
  auto record = find_workload(store_, caller, jobs_prefix, name);
  if (!record) return record.error();
  const auto read = body_of<Job>(**record);
  if (!read) return read.error();
  const Job& job = *read;
  json shown = row(**record, job, caller, working_hosts(herd_));
  const auto described = [](const Attempt& each) {
    return json{{"task", each.task}, {"attempt", each.number()}, {"host", each.host}};
  };
  shown.update({{"cmd", member_at(job.container, {"Cmd"})},
                {"array", job.array},
                {"retries", job.retries},
                {"time", job.time},
                {"results", job.results},
                {"after", job.after},
                {"failed_tasks", job.progress.failed},
                {"card_hosts", (*record)->hosts},
                {"attempts", json::array()},
                {"failures", json::array()}});
  for (const Attempt& attempt : job.progress.running)
    shown["attempts"].push_back(described(attempt));
  for (const Outcome& failure : job.progress.failures)
    shown["failures"]
        .emplace_back(described(failure.attempt))
        .update({{"code", failure.code}, {"reason", failure.reason}, {"lines", failure.lines}});
  return shown;
}

Result<Job> JobActions::read_request(Fields& fields, const trust::Principal& caller) const {
  const std::string name = fields.name("name");
  Cluster cluster;
  if (fields.has("cluster")) {
    auto record = find_workload(store_, caller, clusters_prefix, fields.text("cluster"), "cluster");
    if (!record) return record.error();
    auto read = body_of<Cluster>(**record);
    if (!read) return read.error();
    cluster = std::move(*read);
    fields.expect(is_same_owner(herd_, cluster.owner, caller.name) && cluster.deleted == 0,
                  "cluster", "one of your own");
    fields.expect(!fields.has("network"), "network", "left out in a cluster");
  }
  Job job = read_job(fields, fields.container(cluster.inheritance()));
  fields.expect(fields.any("after").size() <= most_jobs_before, "after", "up to 100 jobs");
  for (const std::string& before : fields.texts("after")) {
    auto record = find_workload(store_, caller, jobs_prefix, before, "after");
    if (!record) return record.error();
    fields.expect(find_text((*record)->body, "schedule").empty(), "after",
                  "jobs without a schedule");
    job.after.push_back(find_text((*record)->body, "name"));
  }
  if (auto done = fields.verdict(); !done) return done.error();
  return prepare_job(herd_, store_, caller, name, std::move(job),
                     cluster.id.empty() ? nullptr : &cluster);
}

asio::awaitable<Result<void>> JobActions::cancel(const Job& job) {
  return store_.change(jobs_prefix + job.name, editing(job, [](Job& now) {
                         if (now.progress.ended == 0) now.progress.is_cancelled = true;
                         return Result<void>();
                       }));
}

asio::awaitable<Result<void>> JobActions::retry(const Job& job, bool all) {
  const bool has_ended = job.progress.ended != 0 || !job.schedule.empty();
  if (all && !has_ended) co_return conflict(job.short_name() + " has not ended");
  if (!all && job.progress.failed.empty() && job.state() != "cancelled" &&
      !job.progress.is_cancelled)
    co_return conflict("no task of " + job.short_name() +
                       " has failed or was cancelled (--all runs all tasks again)");
  const RecordEdit edit = editing(job, [&](Job& now) {
    if (has_ended && now.progress.ended != job.progress.ended) return Result<void>();
    now.progress.resume(all ? now.all_tasks() : TaskSet(), wall_seconds(herd_));
    if (!now.schedule.empty() && now.firing.empty()) now.fired = wall_seconds(herd_);
    return Result<void>();
  });
  co_return co_await store_.change(jobs_prefix + job.name, edit);
}

/// Also removes the jobs that its schedule has created.
asio::awaitable<Result<json>> JobActions::remove(RecordTable::Version record) {
  auto answer = co_await delete_workload(herd_, store_, record);
  if (!answer) co_return answer.error();
  const std::string id = find_text(record->body, "id");  // Empty when the record is damaged.
  const auto all = book_.read();
  for (const auto& [name, entry] : all) {
    if (id.empty() || entry.job->part_of != id) continue;
    if (auto done = co_await delete_workload(herd_, store_, entry.record); !done)
      co_return done.error();
  }
  co_return answer;
}

asio::awaitable<Result<void>> JobActions::end_jobs_of(std::string cluster_id, bool deletes) {
  // A damaged record has no id, and neither has the cluster of a job that is in none.
  if (cluster_id.empty()) co_return Result<void>();
  const auto all = book_.read();
  for (const auto& [name, entry] : all) {
    const Job& job = *entry.job;
    if (job.cluster_id != cluster_id || job.deleted != 0) continue;
    if (deletes && job.part_of == cluster_id) {
      if (auto done = co_await remove(entry.record); !done) co_return done.error();
    } else if (job.progress.ended == 0) {
      if (auto ended = co_await cancel(job); !ended && ended.error().code != errc::not_found)
        co_return ended;
    }
  }
  co_return Result<void>();
}

/// {"hosts": {HOST: its answer}, "missing"}, of the hosts that have run its tasks.
asio::awaitable<Result<json>> JobActions::gather(Job job, std::string step, json question) {
  question["job"] = job;
  const auto answers =
      co_await ask_hosts(herd_, job.used, std::move(step), std::move(question), longest_gathering);
  json all{{"hosts", json::object()}, {"missing", json::array()}};
  for (const std::string& host : job.used) {
    const auto answer = answers.find(host);
    if (answer == answers.end() || !answer->second) {
      all["missing"].push_back(
          {{"dockerInstance", host},
           {"error", answer == answers.end() ? "it is away" : answer->second.error().message}});
    } else if (!answer->second->is_null()) {
      all["hosts"][host] = *answer->second;
    }
  }
  co_return all;
}

asio::awaitable<Result<json>> JobActions::logs(Job job, Fields& fields) {
  const auto& failures = job.progress.failures;
  const std::int64_t task = fields.number(
      "task", 0, highest_task,
      failures.empty() ? job.all_tasks().take_lowest() : failures.back().attempt.task);
  TaskSet with_it = job.all_tasks();
  with_it.add(task, task);
  fields.expect(with_it.size() == job.tasks, "task",
                "one of " + (job.array.empty() ? "1" : job.array.substr(0, 80)));
  json question{{"task", task}, {"lines", fields.number("tail", 0, 1'000'000, 1'000'000)}};
  if (auto done = fields.verdict(); !done) co_return done.error();
  const std::int64_t tasks = job.tasks;
  auto all = co_await gather(std::move(job), "log", std::move(question));
  if (!all) co_return all.error();
  json newest{
      {"task", task}, {"tasks", tasks}, {"host", ""}, {"log", ""}, {"missing", all->at("missing")}};
  std::uint64_t serial = 0;
  for (const auto& [host, answer] : all->at("hosts").items()) {
    if (amount_at(answer, {"serial"}) <= serial) continue;
    serial = amount_at(answer, {"serial"});
    newest.update({{"host", host},
                   {"log", find_text(answer, "log")},
                   {"is_cut", member_at(answer, {"is_cut"}) == true},
                   {"is_shortened", member_at(answer, {"is_shortened"}) == true}});
  }
  co_return newest;
}

asio::awaitable<Result<json>> JobActions::serve(WorkloadAction action, trust::Principal caller) {
  Fields fields(action.fields);
  const std::string& operation = action.operation;
  if (operation == "list-jobs") co_return list(caller);
  const std::string name = fields.text("name");
  if (operation == "run-job") {
    auto job = read_request(fields, caller);
    if (!job) co_return job.error();
    if (auto done = co_await submit(herd_, store_, *job, false); !done) co_return done.error();
    co_return inspect(name, caller);
  }
  auto record = find_workload(store_, caller, jobs_prefix, name);
  if (!record) co_return record.error();
  if (operation == "delete-job") co_return co_await remove(*record);
  const auto read = body_of<Job>(**record);
  if (!read) co_return read.error();
  const Job& job = *read;
  if (!job.schedule.empty() && operation.starts_with("job-"))
    co_return conflict(job.short_name() + " is a schedule: \"dockherd job ls\" lists its jobs");
  if (operation == "job-logs") co_return co_await logs(job, fields);
  if (operation == "job-files") co_return co_await gather(job, "files", json());
  const bool all = fields.flag("all");
  Result<void> changed = fields.verdict();
  if (changed && operation == "cancel-job") changed = co_await cancel(job);
  if (changed && operation == "retry-job") changed = co_await retry(job, all);
  if (!changed) co_return changed.error();
  co_return inspect(name, caller);
}

}  // namespace dockherd::agent
