#include "agent/api/workload_service.hpp"

#include <algorithm>

#include "agent/controllers/clusters/cluster_actions.hpp"
#include "agent/controllers/clusters/cluster_controller.hpp"
#include "agent/controllers/jobs/dispatcher.hpp"
#include "agent/controllers/jobs/job_calendar.hpp"
#include "agent/controllers/jobs/job_files.hpp"
#include "agent/controllers/jobs/task_host.hpp"
#include "agent/controllers/workloads/tools.hpp"
#include "base/object_text.hpp"
#include "base/workload_names.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds work_look{250};
constexpr std::chrono::seconds slow_work_look{1};

Error bad_step(Error malformed) {
  malformed.code = errc::bad_request;
  return malformed;
}

}  // namespace

struct WorkService::Parts {
  Parts(const MoveParts& node, Reservations& reservations, NetworkService& networks, WorkPort& port,
        Execute execute)
      : copies(node),
        cards(node, copies),
        writer(node, cards),
        parts{node, reservations, networks, port, cards, writer, std::move(execute)} {}

  asio::awaitable<void> keep();
  asio::awaitable<void> look_after_host();
  asio::awaitable<Result<json>> take_step(std::string step, json body);
  asio::awaitable<Result<json>> take_step_on_body(std::string step, json body);
  bool forget(const std::string& host);
  std::vector<std::string> images_needed();
  std::vector<WorkData> data_here();

  CardCopies copies;
  CardTable cards;
  CardWriter writer;
  WorkParts parts;
  Herd& herd = parts.herd;
  Keeper keeper{parts};
  Webhook webhook{parts};
  JobBook book{cards};
  TaskHost task_host{parts};
  Dispatcher dispatcher{parts, keeper};
  JobVerbs jobs{parts, keeper, book};
  ClusterHost cluster_host{parts};
  ClusterKeeper cluster_keeper{parts, keeper, webhook, book, jobs};
};

asio::awaitable<void> WorkService::Parts::keep() {
  for (TimePoint next_calendar{};;) {
    const TimePoint began = herd.clock.now();
    const bool is_keeper = keeper.is_here();
    const std::map<std::string, JobBook::Entry> none, &all = is_keeper ? book.read() : none;
    task_host.follow_cards();
    if (is_keeper) keeper.look_after_cards();
    if (is_keeper && began >= next_calendar && began - herd.started >= cards_known_after) {
      follow_calendar(parts, keeper, webhook, all);
      next_calendar = began + work_look;
    }
    dispatcher.look(all);
    if (is_keeper) cluster_keeper.look();
    // However many cards there are, this takes a tenth of the agent's time at most.
    co_await parts.pause(9 * (herd.clock.now() - began));
    if (cards.empty()) {
      co_await keeper.news().wait();
    } else {
      co_await keeper.news().wait(herd.clock, work_look);
    }
  }
}

asio::awaitable<void> WorkService::Parts::look_after_host() {
  for (;;) {
    co_await parts.pause(slow_work_look);
    if (webhook.is_set()) webhook.note_losses(keeper.is_here());
    if (cards.empty() || !herd.own_status().daemon_up || herd.stopping) continue;
    cluster_host.look();
    co_await task_host.sweep();
  }
}

asio::awaitable<Result<json>> WorkService::Parts::take_step(std::string step, json body) {
  Fields fields(body);
  if (step == "promise" || step == "take") {
    // A promise is asked for by key and stamp alone.
    auto card = step == "take" ? card_from(body, "body") : record_from<Card>(body, "body");
    if (!card) co_return bad_step(card.error());
    co_return co_await copies.vote(step == "take", std::move(*card));
  }
  if (step == "round") {
    const auto orders = record_from<JobOrders>(fields.any("orders"), "orders");
    if (!orders) co_return bad_step(orders.error());
    co_return task_host.round(*orders, fields.text("keeper"));
  }
  if (step == "time") co_return json(parts.now());
  if (step == "survey") co_return co_await cluster_host.survey(fields.texts("names"));
  if (step == "image") co_return co_await cluster_host.fetch_image(fields.text("image"));
  if (step == "log" || step == "files") {
    const auto job = record_from<Job>(fields.any("job"), "job");
    if (!job) co_return bad_step(job.error());
    if (step == "files") co_return co_await offer_files(parts, *job);
    co_return co_await read_log(parts, *job, fields.number("task", 0, no_limit, 0),
                                fields.number("lines", 0, no_limit, 0));
  }
  if (step == "clear-job" || step == "clear-cluster" || step == "provide" || step == "offer")
    co_return co_await take_step_on_body(std::move(step), std::move(body));
  co_return Error(errc::bad_request, "unknown step " + quote_json(step)).at_field("step");
}

/// The steps that are sent the body of a card.
asio::awaitable<Result<json>> WorkService::Parts::take_step_on_body(std::string step, json body) {
  const auto work = record_from<Work>(body, "body");
  if (!work) co_return bad_step(work.error());
  if (work->id.empty()) co_return bad_step(malformed_record("body", "it has no id"));
  Result<void> outcome;
  if (step == "clear-job") outcome = co_await task_host.clear(*work);
  if (step == "clear-cluster") outcome = co_await cluster_host.clear(*work);
  if (step == "provide" || step == "offer") {
    const auto cluster = record_from<Cluster>(body, "body");
    if (!cluster) co_return bad_step(cluster.error());
    outcome = co_await cluster_host.provide(*cluster, TimePoint::max());
    if (outcome && step == "offer")
      co_return co_await offer_volume(parts, tool_name(herd, "copy", cluster->id), cluster->owner,
                                      cluster->files_volume() + ":/files:nocopy");
  }
  if (!outcome) co_return outcome.error();
  co_return json::object();
}

bool WorkService::Parts::forget(const std::string& host) {
  const auto all = cards.all();
  const auto awaits_host = [&host](const CardTable::Version& card) {
    const auto work = body_of<Work>(*card);
    return card->all_hosts().contains(host) || (work && work->used.contains(host));
  };
  const bool is_awaited =
      herd.nodes.named(host).empty() && std::any_of(all.begin(), all.end(), awaits_host);
  if (is_awaited) writer.forget(host);
  return is_awaited;
}

std::vector<std::string> WorkService::Parts::images_needed() {
  std::set<std::string> images;
  for (const auto& [name, entry] : book.read()) {
    const Job& job = *entry.job;
    if (job.deleted == 0 && (job.progress.ended == 0 || !job.schedule.empty()))
      images.insert(find_text(job.container, "Image"));
  }
  return {images.begin(), images.end()};
}

std::vector<WorkData> WorkService::Parts::data_here() {
  const std::string& own = herd.settings.hostname;
  std::vector<WorkData> data;
  for (const auto& card : cards.all(clusters_prefix)) {
    const auto cluster = body_of<Cluster>(*card);
    if (!cluster || cluster->deleted != 0 || cluster->home != own) continue;
    data.push_back({home_volume_of(cluster->id), "the files of the cluster " + cluster->name,
                    "copy them by dockherd scp, and delete the cluster"});
  }
  for (const auto& [name, entry] : book.read()) {
    const Job& job = *entry.job;
    if (job.deleted != 0 || job.results.empty() || !job.used.contains(own)) continue;
    data.push_back({files_volume_of(job), "the results of the job " + name,
                    "copy them by dockherd job fetch, and delete the job"});
  }
  return data;
}

WorkService::WorkService(const MoveParts& node, Reservations& reservations,
                         NetworkService& networks, WorkPort& port, Execute execute)
    : own_(std::make_unique<Parts>(node, reservations, networks, port, std::move(execute))) {
  Parts& own = *own_;
  Herd& herd = node.herd;
  herd.on_peer_met = [&own](const NodeId& peer) {
    own.cards.met(peer);
    own.writer.met(own.herd.hostname_of(peer));
    own.dispatcher.met(own.herd.hostname_of(peer));
  };
  herd.on_notice = [&own](const std::string& topic, const std::string& body) {
    own.cards.take_notice(topic, body);
    if (topic == topic_task_ended) own.dispatcher.task_ended(string_of(body).value_or(""));
  };
  herd.on_forgotten = [&own](const std::string& host) { return own.forget(host); };
  herd.images_needed = [&own] { return own.images_needed(); };
  herd.work_data = [&own] { return own.data_here(); };
  node.executor.provide_by([&own](const json& body, TimePoint deadline) {
    return own.cluster_host.provide_for(body, deadline);
  });
  herd.tasks.spawn("keeper", own.keep());
  herd.tasks.spawn("jobs and clusters", own.look_after_host());
}

WorkService::~WorkService() = default;

asio::awaitable<Result<json>> WorkService::serve(WorkVerb verb, trust::Principal caller) {
  if (verb.action == "work") {
    json body = std::move(verb.fields["body"]);
    co_return co_await own_->take_step(find_text(verb.fields, "step"), std::move(body));
  }
  co_await own_->herd.clock.sleep_until(own_->herd.started + cards_known_after);
  if (verb.action.find("job") != std::string::npos)
    co_return co_await own_->jobs.serve(std::move(verb), std::move(caller));
  co_return co_await serve_cluster_verb(own_->parts, own_->jobs, std::move(verb),
                                        std::move(caller));
}

CardWriter& WorkService::card_writer() {
  return own_->writer;
}

void WorkService::listed(const docker_client::ContainerSummary& container) {
  if (container.names.empty() ||
      (!container.labels.contains(job_label) && !container.labels.contains(cluster_label)))
    return;
  const auto entry = ObjectText::sliced(container.raw);
  own_->parts.containers[container.id] = {
      container.names.front(),
      container.state,
      entry ? string_of(entry->find("Status")).value_or("") : "",
      container.created,
      container.labels,
      container.health};
}

void WorkService::removed(const std::string& id) {
  own_->parts.containers.erase(id);
}

void WorkService::note(const docker_client::DockerEvent& event) {
  own_->task_host.note(event);
  own_->webhook.note(event);
}

}  // namespace dockherd::agent
