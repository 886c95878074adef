#include "agent/controllers/jobs/job_request.hpp"

#include "agent/controllers/jobs/job_calendar.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/state/older_hosts.hpp"
#include "agent/store/split_guard.hpp"
#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "model/default_limits.hpp"
#include "placement/schedule.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

/// Limits on jobs, because every agent has all records in memory.
struct JobLimits {
  std::size_t jobs, bytes;
};
constexpr JobLimits limits_of_operators{2'000, 8u << 20}, limits_of_admins{10'000, 64u << 20};

/// A schedule counts as all the jobs that it may keep.
Result<void> has_room_for(const Store& store, const Job& job, const JobLimits& most) {
  JobLimits used{0, 0};
  const auto count = [&used](bool is_schedule, std::size_t bytes) {
    const std::size_t times = is_schedule ? firings_kept + 2 : 1;
    used = {used.jobs + times, used.bytes + times * bytes};
  };
  count(!job.schedule.empty(), job.bytes);
  for (const auto& record : store.all(jobs_prefix)) {
    if (record->key == jobs_prefix + job.name) return {};
    const bool is_schedule = !find_text(record->body, "schedule").empty();
    if (find_text(record->body, "owner") == job.owner &&
        (is_schedule || amount_at(record->body, {"fired"}) == 0))
      count(is_schedule, amount_at(record->body, {"bytes"}));
  }
  if (used.jobs <= most.jobs && used.bytes <= most.bytes) return {};
  return conflict(fmt::format(
      "you may have {} jobs with {} MiB of commands, variables and arrays, where a schedule counts "
      "{} times: delete some first",
      most.jobs, most.bytes >> 20, firings_kept + 2));
}

}  // namespace

Result<Job> prepare_job(Herd& herd, const Store& store, const trust::Principal& caller,
                        const std::string& name, Job job, const Cluster* cluster) {
  if (cluster != nullptr) {
    job.cluster = cluster->name;
    job.cluster_id = cluster->id;
  }
  if (placement::names_time_zone(job.schedule)) {
    if (auto known = check_hosts_are_upgraded(herd, "a time zone"); !known) return known.error();
  }
  job.request = hex_of(fnv1a(fnv1a_start, dump_json(job)));
  const JobLimits& most = caller.is_admin() ? limits_of_admins : limits_of_operators;
  auto work = new_workload(herd, store, caller, jobs_prefix, name, most.jobs);
  if (!work) return work.error();
  static_cast<Workload&>(job) = *work;
  job.progress.moved = job.created;
  if (!job.schedule.empty()) job.fired = job.created;
  if (cluster != nullptr) {
    if (!job.results.empty() && job.results == cluster->share)
      return bad_field("results", "results must not be the shared folder");
    job.container = cluster->joined(std::move(job.container));
  }
  const json limits =
      model::default_limits(quota_of(herd, job.owner), std::min<std::int64_t>(job.tasks, 4));
  for (const auto& [key, limit] : limits.items()) job.container["HostConfig"].emplace(key, limit);
  // Run with an init process, so that signals reach the program.
  job.container["HostConfig"].emplace("Init", true);
  if (!job.owner.empty()) trust::set_owner(job.container, job.owner);
  if (auto done = check_container(herd, job.owner, job.container); !done) return done.error();
  job.bytes = dump_json(job).size();
  if (auto done = has_room_for(store, job, most); !done) return done.error();
  return job;
}

Result<void> may_submit(const Job& job, const json& body, bool ever) {
  if (body.is_null()) return {};
  const auto read = struct_from<Job>(body, jobs_prefix + job.name);
  if (!read) return read.error();
  const Job& other = *read;
  if (other.id == job.id ||
      (other.request == job.request && other.deleted == 0 && (ever || other.progress.ended == 0)))
    return {};
  return conflict(
      fmt::format("the job {0} already exists ({1}): choose another name, or delete it with "
                  "\"dockherd job rm {0}\"",
                  job.short_name(), other.state()));
}

asio::awaitable<Result<void>> submit(Herd& herd, Store& store, Job job, bool ever) {
  const std::string key = jobs_prefix + job.name;
  if (const auto record = store.find(key); record && record->is_sure)
    co_return may_submit(job, record->body, ever);
  const RecordEdit edit = [&](json& body) {
    if (body.is_null()) body = job;
    return may_submit(job, body, ever);
  };
  co_return co_await change_or_create(herd, store, key, edit, &may_create_workload);
}

}  // namespace dockherd::agent
