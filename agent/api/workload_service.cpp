#include "agent/api/workload_service.hpp"

#include "agent/claims/user_rules.hpp"
#include "agent/controllers/jobs/job_files.hpp"
#include "agent/controllers/workloads/fields.hpp"
#include "agent/controllers/workloads/used_objects.hpp"
#include "agent/store/agent_steps.hpp"

namespace dockherd::agent {

namespace {

Error bad_step(Error malformed) {
  malformed.code = errc::bad_request;
  return malformed;
}

}  // namespace

WorkloadService::WorkloadService(Herd& herd, Store& store, const Daemons& daemons,
                                 const HelperContainers& helpers, JobBook& book, JobActions& jobs,
                                 TaskHost& task_host, ClusterActions& clusters,
                                 ClusterHost& cluster_host, MemberReplacer& replacer)
    : herd_(herd),
      store_(store),
      daemons_(daemons),
      helpers_(helpers),
      book_(book),
      jobs_(jobs),
      task_host_(task_host),
      clusters_(clusters),
      cluster_host_(cluster_host),
      replacer_(replacer) {
  herd.events.host_forgotten.connect([this](const std::string& host, bool& was_awaited) {
    was_awaited = forget(host) || was_awaited;
  });
}

asio::awaitable<Result<json>> WorkloadService::take_step(std::string step, json body) {
  Fields fields(body);
  if (step == "promise" || step == "take") {
    // A Paxos promise needs only the record's key and stamp.
    auto record = step == "take" ? record_from(body, "body") : struct_from<Record>(body, "body");
    if (!record) co_return bad_step(record.error());
    co_return co_await store_.vote(step == "take", std::move(*record));
  }
  if (step == "round") {
    const auto orders = struct_from<JobOrders>(fields.any("orders"), "orders");
    if (!orders) co_return bad_step(orders.error());
    co_return task_host_.round(*orders, fields.text("keeper"));
  }
  if (step == "time") co_return json(wall_seconds(herd_));
  if (step == "survey") co_return co_await cluster_host_.survey(fields.texts("names"));
  if (step == "image") co_return co_await cluster_host_.fetch_image(fields.text("image"));
  if (step == "replace") co_return co_await replacer_.begin(body);
  if (step == "log" || step == "files") {
    const auto job = struct_from<Job>(fields.any("job"), "job");
    if (!job) co_return bad_step(job.error());
    if (step == "files") co_return co_await offer_files(helpers_, *job);
    co_return co_await read_log(helpers_, *job, fields.number("task", 0, no_limit, 0),
                                fields.number("lines", 0, no_limit, 0));
  }
  if (step == "clear-job" || step == "clear-cluster" || step == "provide" || step == "offer")
    co_return co_await take_step_on_body(std::move(step), std::move(body));
  co_return bad_field("step", "unknown step " + quote_json(step));
}

/// The steps that are sent the body of a record.
asio::awaitable<Result<json>> WorkloadService::take_step_on_body(std::string step, json body) {
  const auto work = struct_from<Workload>(body, "body");
  if (!work) co_return bad_step(work.error());
  if (work->id.empty()) co_return bad_step(malformed_struct("body", "it has no id"));
  Result<void> outcome;
  if (step == "clear-job") outcome = co_await task_host_.clear(*work);
  if (step == "clear-cluster") outcome = co_await cluster_host_.clear(*work);
  if (step == "provide" || step == "offer") {
    const auto cluster = struct_from<Cluster>(body, "body");
    if (!cluster) co_return bad_step(cluster.error());
    outcome = co_await cluster_host_.provide(*cluster, TimePoint::max());
    if (outcome && step == "offer")
      co_return co_await helpers_.offer_volume(helpers_.name_for("copy", cluster->id),
                                               cluster->owner,
                                               cluster->files_volume() + ":/files:nocopy");
  }
  if (!outcome) co_return outcome.error();
  co_return json::object();
}

bool WorkloadService::forget(const std::string& host) {
  const auto all = store_.with_replicas();
  const auto awaits_host = [&host](const RecordTable::Version& record) {
    const auto work = body_of<Workload>(*record);
    return record->all_hosts().contains(host) || (work && work->used.contains(host));
  };
  const bool is_awaited = herd_.nodes.named(host).empty() && std::ranges::any_of(all, awaits_host);
  if (is_awaited) store_.forget(host);
  return is_awaited;
}

std::vector<std::string> WorkloadService::images_needed() {
  std::set<std::string> images;
  for (const auto& [name, entry] : book_.read()) {
    const Job& job = *entry.job;
    if (job.deleted == 0 && (job.progress.ended == 0 || !job.schedule.empty()))
      images.insert(find_text(job.container, "Image"));
  }
  return {images.begin(), images.end()};
}

std::vector<WorkloadData> WorkloadService::data_here() {
  const std::string& own = herd_.settings.hostname;
  std::vector<WorkloadData> data;
  for (const auto& record : store_.all(clusters_prefix)) {
    const auto cluster = body_of<Cluster>(*record);
    if (!cluster || cluster->deleted != 0 || cluster->home != own) continue;
    data.push_back({home_volume_of(cluster->id), "the files of the cluster " + cluster->name, ""});
  }
  for (const auto& [name, entry] : book_.read()) {
    const Job& job = *entry.job;
    if (job.deleted != 0 || job.results.empty() || !job.used.contains(own)) continue;
    data.push_back({files_volume_of(job), "the results of the job " + name,
                    "copy them with dockherd job fetch, and delete the job"});
  }
  return data;
}

/// As with `docker run`, an admin is warned of each operator's object that a job or a cluster uses.
asio::awaitable<std::set<std::string>> WorkloadService::warnings_about_owners(bool is_job,
                                                                              std::string name) {
  std::vector<json> bodies;
  if (is_job) {
    if (const auto job = store_.read<Job>(jobs_prefix + name)) bodies.push_back(job->container);
  } else if (const auto cluster = store_.read<Cluster>(clusters_prefix + name)) {
    for (const auto& service : cluster->services) bodies.push_back(service.second.container);
  }
  std::set<std::string> warnings;
  for (const json& body : bodies) {
    const std::vector<trust::OwnedObject> objects = co_await objects_used_by(herd_, daemons_, body);
    for (const trust::OwnedObject& object : objects) {
      if (auto may =
              trust::check_use(users_of(herd_), labels_in(member_at(body, {"Labels"})), object);
          !may)
        warnings.insert(may.error().message);
    }
  }
  co_return warnings;
}

asio::awaitable<Result<json>> WorkloadService::serve(WorkloadAction action,
                                                     trust::Principal caller) {
  if (action.operation == "work") {
    json body = std::move(action.fields["body"]);
    co_return co_await take_step(find_text(action.fields, "step"), std::move(body));
  }
  co_await herd_.clock.sleep_until(herd_.started + records_known_after);
  const std::string operation = action.operation, name = find_text(action.fields, "name");
  const bool is_job = operation.contains("job");
  auto serving =
      is_job ? jobs_.serve(std::move(action), caller) : clusters_.serve(std::move(action), caller);
  auto answer = co_await std::move(serving);
  if (answer && caller.is_admin() && users_of(herd_).in_use() &&
      (operation == "run-job" || operation == "create-cluster" || operation == "up")) {
    const auto warnings = co_await warnings_about_owners(is_job, full_name(name, caller.name));
    if (!warnings.empty()) (*answer)["warnings"] = warnings;
  }
  co_return answer;
}

}  // namespace dockherd::agent
