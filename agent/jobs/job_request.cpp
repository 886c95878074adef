#include "agent/jobs/job_request.hpp"

#include "agent/work/owners.hpp"
#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_jobs_of_a_user = 2'000;

}  // namespace

Result<Job> prepare_job(const WorkParts& parts, const trust::Principal& caller,
                        const std::string& name, Job job, const Cluster* cluster) {
  if (cluster != nullptr) {
    job.cluster = cluster->name;
    job.cluster_id = cluster->id;
  }
  job.request = hex_of(fnv1a(fnv1a_start, dump_json(job)));
  auto work = new_work(parts, caller, jobs_prefix, name, most_jobs_of_a_user);
  if (!work) return work.error();
  static_cast<Work&>(job) = *work;
  job.progress.moved = job.created;
  if (!job.schedule.empty()) job.fired = job.created;
  if (cluster != nullptr) {
    if (!job.results.empty() && job.results == cluster->share)
      return Error(errc::bad_request, "results must be another folder than the shared one")
          .at_field("results");
    job.container = cluster->joined(std::move(job.container));
  }
  const json limits =
      default_limits(quota_of(parts.herd, job.owner), std::min<std::int64_t>(job.tasks, 4));
  for (const auto& [key, limit] : limits.items()) job.container["HostConfig"].emplace(key, limit);
  // So that signals reach the program.
  job.container["HostConfig"].emplace("Init", true);
  if (!job.owner.empty()) trust::set_owner(job.container, job.owner);
  if (auto done = judge_container(parts.herd, job.owner, job.container); !done) return done.error();
  return job;
}

Result<void> may_submit(const Job& job, const json& body, bool ever) {
  const auto other = record_from<Job>(body);
  if (body.is_null() || other.id == job.id ||
      (other.request == job.request && other.deleted == 0 && (ever || other.progress.ended == 0)))
    return {};
  return conflict(fmt::format(
      "there is a job {0} ({1}): take another name, or delete it with \"dockherd job rm {0}\"",
      job.short_name(), other.state()));
}

asio::awaitable<Result<void>> submit(const WorkParts& parts, Job job, bool ever) {
  const std::string key = jobs_prefix + job.name;
  if (const auto card = parts.cards.find(key); card && card->is_sure)
    co_return may_submit(job, card->body, ever);
  const CardEdit edit = [&](json& body) {
    if (body.is_null()) body = job;
    return may_submit(job, body, ever);
  };
  co_return co_await parts.writer.change(key, edit);
}

}  // namespace dockherd::agent
