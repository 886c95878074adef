#include "agent/api/workload_service.hpp"

#include "agent/controllers/jobs/job_files.hpp"
#include "agent/controllers/workloads/fields.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/json_path.hpp"

namespace dockherd::agent {

namespace {

Error bad_step(Error malformed) {
  malformed.code = errc::bad_request;
  return malformed;
}

}  // namespace

WorkService::WorkService(Herd& herd, Store& store, const Tools& tools, JobBook& book,
                         JobVerbs& jobs, TaskHost& task_host, ClusterVerbs& clusters,
                         ClusterHost& cluster_host)
    : herd_(herd),
      store_(store),
      tools_(tools),
      book_(book),
      jobs_(jobs),
      task_host_(task_host),
      clusters_(clusters),
      cluster_host_(cluster_host) {
  herd.events.host_forgotten.connect([this](const std::string& host, bool& was_awaited) {
    was_awaited = forget(host) || was_awaited;
  });
}

asio::awaitable<Result<json>> WorkService::take_step(std::string step, json body) {
  Fields fields(body);
  if (step == "promise" || step == "take") {
    // A promise is asked for by key and stamp alone.
    auto card = step == "take" ? card_from(body, "body") : record_from<Card>(body, "body");
    if (!card) co_return bad_step(card.error());
    co_return co_await store_.vote(step == "take", std::move(*card));
  }
  if (step == "round") {
    const auto orders = record_from<JobOrders>(fields.any("orders"), "orders");
    if (!orders) co_return bad_step(orders.error());
    co_return task_host_.round(*orders, fields.text("keeper"));
  }
  if (step == "time") co_return json(wall_seconds(herd_));
  if (step == "survey") co_return co_await cluster_host_.survey(fields.texts("names"));
  if (step == "image") co_return co_await cluster_host_.fetch_image(fields.text("image"));
  if (step == "log" || step == "files") {
    const auto job = record_from<Job>(fields.any("job"), "job");
    if (!job) co_return bad_step(job.error());
    if (step == "files") co_return co_await offer_files(tools_, *job);
    co_return co_await read_log(tools_, *job, fields.number("task", 0, no_limit, 0),
                                fields.number("lines", 0, no_limit, 0));
  }
  if (step == "clear-job" || step == "clear-cluster" || step == "provide" || step == "offer")
    co_return co_await take_step_on_body(std::move(step), std::move(body));
  co_return Error(errc::bad_request, "unknown step " + quote_json(step)).at_field("step");
}

/// The steps that are sent the body of a card.
asio::awaitable<Result<json>> WorkService::take_step_on_body(std::string step, json body) {
  const auto work = record_from<Work>(body, "body");
  if (!work) co_return bad_step(work.error());
  if (work->id.empty()) co_return bad_step(malformed_record("body", "it has no id"));
  Result<void> outcome;
  if (step == "clear-job") outcome = co_await task_host_.clear(*work);
  if (step == "clear-cluster") outcome = co_await cluster_host_.clear(*work);
  if (step == "provide" || step == "offer") {
    const auto cluster = record_from<Cluster>(body, "body");
    if (!cluster) co_return bad_step(cluster.error());
    outcome = co_await cluster_host_.provide(*cluster, TimePoint::max());
    if (outcome && step == "offer")
      co_return co_await tools_.offer_volume(tools_.name_for("copy", cluster->id), cluster->owner,
                                             cluster->files_volume() + ":/files:nocopy");
  }
  if (!outcome) co_return outcome.error();
  co_return json::object();
}

bool WorkService::forget(const std::string& host) {
  const auto all = store_.all();
  const auto awaits_host = [&host](const CardTable::Version& card) {
    const auto work = body_of<Work>(*card);
    return card->all_hosts().contains(host) || (work && work->used.contains(host));
  };
  const bool is_awaited =
      herd_.nodes.named(host).empty() && std::any_of(all.begin(), all.end(), awaits_host);
  if (is_awaited) store_.forget(host);
  return is_awaited;
}

std::vector<std::string> WorkService::images_needed() {
  std::set<std::string> images;
  for (const auto& [name, entry] : book_.read()) {
    const Job& job = *entry.job;
    if (job.deleted == 0 && (job.progress.ended == 0 || !job.schedule.empty()))
      images.insert(find_text(job.container, "Image"));
  }
  return {images.begin(), images.end()};
}

std::vector<WorkData> WorkService::data_here() {
  const std::string& own = herd_.settings.hostname;
  std::vector<WorkData> data;
  for (const auto& card : store_.all(clusters_prefix)) {
    const auto cluster = body_of<Cluster>(*card);
    if (!cluster || cluster->deleted != 0 || cluster->home != own) continue;
    data.push_back({home_volume_of(cluster->id), "the files of the cluster " + cluster->name,
                    "copy them by dockherd scp, and delete the cluster"});
  }
  for (const auto& [name, entry] : book_.read()) {
    const Job& job = *entry.job;
    if (job.deleted != 0 || job.results.empty() || !job.used.contains(own)) continue;
    data.push_back({files_volume_of(job), "the results of the job " + name,
                    "copy them by dockherd job fetch, and delete the job"});
  }
  return data;
}

asio::awaitable<Result<json>> WorkService::serve(WorkVerb verb, trust::Principal caller) {
  if (verb.action == "work") {
    json body = std::move(verb.fields["body"]);
    co_return co_await take_step(find_text(verb.fields, "step"), std::move(body));
  }
  co_await herd_.clock.sleep_until(herd_.started + cards_known_after);
  if (verb.action.find("job") != std::string::npos)
    co_return co_await jobs_.serve(std::move(verb), std::move(caller));
  co_return co_await clusters_.serve(std::move(verb), std::move(caller));
}

}  // namespace dockherd::agent
