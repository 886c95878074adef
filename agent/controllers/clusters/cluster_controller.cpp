#include "agent/controllers/clusters/cluster_controller.hpp"

#include <algorithm>

#include "agent/claims/user_rules.hpp"
#include "agent/controllers/clusters/member_replacer.hpp"
#include "agent/controllers/workloads/herd_networks.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/controllers/workloads/shared_time.hpp"
#include "base/durations.hpp"
#include "base/parallel.hpp"
#include "base/text.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t nodes_changed_at_once = 8, nodes_changed_in_a_pass = 32;
/// The interval between two checks is a tenth of the time since the last requested change, within
/// these bounds.
constexpr std::chrono::milliseconds quickest_pace{200}, slowest_pace{30'000};
constexpr std::int64_t longest_notice_seconds = 86'400;

std::string service_of(const std::string& node) {
  return node.substr(0, node.rfind('-'));
}

Action action_for(const Cluster& cluster, const NodeChange& change) {
  const std::string service = service_of(change.node);
  if (change.operation == "create-container") {
    CreateAction create;
    create.overrides.name = cluster.container_of(change.node);
    json& body = create.body.emplace(cluster.body_of(change.node, service));
    // As run options, the volumes draw the member to the host that has their contents.
    for (const json& bind : std::exchange(body["HostConfig"]["Binds"], json())) {
      if (bind.is_string()) create.overrides.run.volumes.push_back(bind.get<std::string>());
    }
    return create;
  }
  ContainerAction act;
  act.ids.push_back(change.id);
  act.operation = change.operation == "start-container"  ? ContainerOperation::start
                  : change.operation == "stop-container" ? ContainerOperation::stop
                                                         : ContainerOperation::shutdown;
  // Anonymous volumes are removed only when scaling down: a member that is replaced may have a
  // database in one.
  act.volumes = act.operation == ContainerOperation::shutdown &&
                cluster.services.contains(service) && !cluster.nodes().contains(change.node);
  return act;
}

/// Whether the owner has asked for nothing new, and no other leader has finished the work. Only a
/// write can tell: an agent that was cut off may still think that it leads.
asio::awaitable<Result<bool>> confirm_generation(Herd& herd, Store& store, const Cluster& cluster,
                                                 const ClusterPlan& plan, bool creates) {
  bool is_latest = false;
  const RecordEdit edit = editing(cluster, [&](Cluster& now) {
    is_latest = now.generation == cluster.generation &&
                now.observed_generation == cluster.observed_generation;
    if (!is_latest) return Result<void>();
    // A member's host is recorded before the member is started, so that a stop waits for that host.
    note_placements(now, cluster, plan);
    // Any host may get a member and be lost before it has said so. A deletion must wait for it.
    if (creates) now.used.merge(working_hosts(herd));
    return Result<void>();
  });
  if (auto done = co_await store.change(clusters_prefix + cluster.name, edit); !done)
    co_return done.error();
  co_return is_latest;
}

/// When a create was refused for a quota or for lack of room, the outdated members may hold what it
/// needs. They are removed then, instead of waiting to be replaced.
std::vector<NodeChange> removals_for_room(const ClusterPlan& plan, const Result<void>& applied) {
  std::vector<NodeChange> removals;
  if (applied || (applied.error().docker_status != 403 && applied.error().docker_status != 503))
    return removals;
  for (const auto& [name, old] : plan.outdated)
    removals.push_back({"shutdown-container", name, old.id, old.host});
  return removals;
}

/// Whether trying again is pointless. A member that has just been removed, for example by the
/// previous leader, only means that the plan is out of date.
bool is_final_refusal(const Error& error, const std::vector<NodeChange>& changes) {
  const auto is_gone = [&error](const NodeChange& change) {
    return !change.id.empty() && error.message.ends_with("No such container: " + change.id);
  };
  return error.code == errc::docker_refused && error.docker_status != 409 &&
         error.docker_status != 503 && std::ranges::none_of(changes, is_gone);
}

/// Fetches images first, so that no member is removed when its successor's image is unavailable.
asio::awaitable<Result<void>> fetch_new_images(Herd& herd, const Cluster& cluster,
                                               const std::vector<NodeChange>& changes) {
  const auto wanted = cluster.nodes();
  std::set<std::string> services;
  for (const NodeChange& change : changes) {
    if ((change.operation != "shutdown-container" && change.operation != "replace") ||
        !wanted.contains(change.node))
      continue;
    const auto agents = herd.nodes.named(change.host);
    if (agents.empty() || !services.insert(wanted.at(change.node)).second) continue;
    const json& body = cluster.services.at(wanted.at(change.node)).container;
    json question{{"image", find_text(body, "Image")}};
    const auto fetched = co_await ask_step(herd, agents.front(), "image", std::move(question),
                                           herd.settings.new_container_timeout);
    if (!fetched) co_return of_host(change.node + " stays as it is", fetched.error());
  }
  co_return Result<void>();
}

}  // namespace

ClusterController::ClusterController(Herd& herd, Store& store, const Daemons& daemons,
                                     Creator& creator, ContainerService& containers, Leader& leader,
                                     ControlLoop& loop, Webhook& webhook, JobBook& book,
                                     JobActions& jobs)
    : herd_(herd),
      store_(store),
      daemons_(daemons),
      creator_(creator),
      containers_(containers),
      leader_(leader),
      loop_(loop),
      webhook_(webhook),
      book_(book),
      jobs_(jobs) {
  leader.watch_records("clusters", [this] { reconcile(); });
}

void ClusterController::reconcile() {
  if (!leader_.is_here()) return;
  const TimePoint now = herd_.clock.now();
  std::map<std::string, Pace> paces;
  for (const auto& record : store_.all(clusters_prefix)) {
    const std::string id = find_text(record->body, "id");
    Pace& pace = paces[id] = paces_[id];
    if (const auto generation = static_cast<std::int64_t>(amount_at(record->body, {"wish"}));
        generation != pace.generation) {
      pace = {generation, now, now};
      loop_.reset_backoff(record->key);
    }
    if (amount_at(record->body, {"deleted"}) != 0 || !leader_.is_sure_of(*record) ||
        now < pace.next || !loop_.is_free(record->key))
      continue;
    pace.next = now + std::clamp<Duration>((now - pace.changed) / 10, quickest_pace, slowest_pace);
    // A record that cannot be read is skipped here, and reported by list-clusters.
    if (auto cluster = body_of<Cluster>(*record); cluster)
      loop_.begin(record->key, tend(std::move(*cluster)), std::chrono::seconds(1));
  }
  paces_ = std::move(paces);
}

asio::awaitable<Result<void>> ClusterController::tend(Cluster cluster) {
  const std::vector asked(1, cluster);
  auto views = co_await survey_clusters(herd_, store_, asked);
  const ClusterPlan plan = plan_cluster(cluster, views[cluster.name]);
  std::vector<NodeChange> due = changes_due(cluster, plan);
  std::set<std::string> started;
  for (const auto& [name, node] : plan.nodes)
    if (node.state == "running") started.insert(name);
  const auto is_due = [&due](std::string_view operation) {
    return std::ranges::contains(due, operation, &NodeChange::operation);
  };
  const bool creates = is_due("create-container");
  Result<void> applied;
  if (!due.empty()) {
    const auto is_latest = co_await confirm_generation(herd_, store_, cluster, plan, creates);
    if (!is_latest) co_return is_latest.error();
    if (!*is_latest) co_return Result<void>();
    applied = co_await apply(cluster, due, started);
    if (auto removals = removals_for_room(plan, applied); creates && !removals.empty()) {
      due.insert(due.end(), removals.begin(), removals.end());
      applied = co_await apply(cluster, std::move(removals), started);
    }
    // Wait a second, so that a container that exits at once is not reported as running.
    if (is_due("start-container")) co_await herd_.clock.sleep_for(std::chrono::seconds(1));
    if (applied) paces_[cluster.id].next = {};
  }
  const RecordEdit edit = editing(cluster, [&](Cluster& now) {
    if (now.generation != cluster.generation) {
      note_placements(now, cluster, plan);
      reopen_after_late_changes(now, cluster, due);
      return Result<void>();
    }
    // A host that has not answered since the last create may have a member that nobody has seen.
    std::erase_if(now.used, [&](const std::string& host) {
      return store_.is_forgotten(host) || (!creates && views[cluster.name].contains(host));
    });
    note_placements(now, cluster, plan);
    if (!now.home.empty()) now.used.insert(now.home);
    now.is_home_forgotten = plan.is_home_forgotten;
    // Another leader may have finished meanwhile.
    if (now.observed_generation == now.generation) return Result<void>();
    now.started.insert(started.begin(), started.end());
    now.problem = applied ? "" : shortened(applied.error().message, 1'000);
    now.is_refused = !applied && is_final_refusal(applied.error(), due);
    now.is_refused |= plan.is_home_forgotten && now.stopped.empty();
    if (plan.missing.empty() || now.is_refused) now.observed_generation = now.generation;
    if (plan.missing.empty()) now.is_up = now.stopped.empty();
    return Result<void>();
  });
  if (json body = cluster; !due.empty() || (edit(body) && body != json(cluster))) {
    if (auto done = co_await store_.change(clusters_prefix + cluster.name, edit); !done)
      co_return done.error();
  }
  if (auto done = co_await follow_clock(cluster, plan); !done) co_return done.error();
  co_return applied;
}

asio::awaitable<Result<void>> ClusterController::apply(Cluster cluster,
                                                       std::vector<NodeChange> changes,
                                                       std::set<std::string>& started) {
  if (cluster.stopped.empty()) {
    // The network must be somewhere, and the files served, before a member is placed.
    const auto home = herd_.nodes.named(cluster.home);
    Result<void> provided;
    if (home.empty()) {
      provided = co_await provide_network(daemons_.api(), cluster.network(), cluster.owner);
    } else if (auto answer = co_await ask_step(herd_, home.front(), "provide", cluster,
                                               herd_.settings.new_container_timeout);
               !answer) {
      provided = answer.error();
    }
    if (!provided) co_return provided;
  }
  changes.resize(std::min(changes.size(), nodes_changed_in_a_pass));
  if (auto done = co_await fetch_new_images(herd_, cluster, changes); !done) co_return done;
  std::size_t at_once = nodes_changed_at_once;
  for (const NodeChange& change : changes) {
    // The first container of a volume decides where the others go.
    const Action action = action_for(cluster, change);
    const auto* create = std::get_if<CreateAction>(&action);
    if (create != nullptr && !create->overrides.run.volumes.empty()) at_once = 1;
  }
  const auto answers = std::make_shared<std::vector<Result<void>>>(changes.size());
  IndexedTask each = [this, cluster, changes, answers](std::size_t index) -> asio::awaitable<void> {
    // Settings that have failed are given to no further member.
    const bool has_failed =
        std::ranges::any_of(*answers, [](const auto& answer) { return !answer; });
    if (has_failed && changes[index].operation == "replace") co_return;
    (*answers)[index] = co_await carry_out(cluster, changes[index]);
  };
  co_await for_each_index(herd_.tasks, "members", changes.size(), at_once, std::move(each));
  Result<void> outcome;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const auto& answer = (*answers)[i];
    if (answer && (changes[i].operation == "start-container" || changes[i].operation == "replace"))
      started.insert(changes[i].node);
    if (!answer && outcome) outcome = of_host(changes[i].node, answer.error());
  }
  co_return outcome;
}

asio::awaitable<Result<void>> ClusterController::carry_out(const Cluster& cluster,
                                                           NodeChange change) {
  Action action = action_for(cluster, change);
  auto* const act = std::get_if<ContainerAction>(&action);
  // The members of a user who is gone can still be stopped.
  const bool stops = act != nullptr && act->operation == ContainerOperation::stop;
  trust::Principal owner = stops ? trust::Principal() : principal_of(herd_, cluster.owner);
  const auto may = may_ask(owner, action);
  if (may && change.operation == "replace") {
    const std::function<bool()> is_wanted = [this, &cluster] {
      const auto now = store_.read<Cluster>(clusters_prefix + cluster.name);
      return now && now->deleted == 0 && now->generation == cluster.generation;
    };
    const auto replaced =
        co_await replace_member(herd_, change.host, change.id,
                                cluster.body_of(change.node, service_of(change.node)), is_wanted);
    if (!replaced) co_return replaced.error();
    if (*replaced) co_return Result<void>();
    // Otherwise it is removed now, and created on a host that fits in the next pass.
  }
  ActionReply reply(500, "{}");
  if (!may) {
    reply = http_api::error_reply(may.error());
  } else if (act == nullptr) {
    reply = co_await creator_.create(std::get<CreateAction>(std::move(action)), std::move(owner));
  } else {
    if (!owner.name.empty()) act->user = std::move(owner);
    reply = co_await containers_.act(std::move(*act));
  }
  const auto answer = answer_in(reply.status, reply.body);
  if (!answer) co_return answer.error();
  co_return Result<void>();
}

/// When a job of the cluster was last at work; 0 if none ever was.
std::int64_t ClusterController::last_job_activity(const Cluster& cluster, std::int64_t now) {
  std::int64_t last = 0;
  for (const auto& [name, entry] : book_.read()) {
    const JobProgress& job = entry.job->progress;
    if (entry.job->cluster_id == cluster.id && !job.is_cancelled)
      last = std::max(last, job.ended == 0 ? now : job.ended);
  }
  return last;
}

asio::awaitable<Result<void>> ClusterController::follow_clock(Cluster cluster,
                                                              const ClusterPlan& plan) {
  const std::int64_t notice = std::min(cluster.lifetime / 4, longest_notice_seconds);
  std::int64_t left = cluster.expires - wall_seconds(herd_);
  if (cluster.expires != 0 && left <= (cluster.warned_of == cluster.expires ? 0 : notice)) {
    const SharedTime time = co_await ask_time(herd_, store_, clusters_prefix + cluster.name);
    left = cluster.expires - time.earliest;
  }
  const bool expires = cluster.expires != 0 && left <= 0 && cluster.warned_of == cluster.expires;
  const bool warns = cluster.expires != cluster.warned_of && cluster.expires != 0 && left <= notice;
  const std::int64_t now = wall_seconds(herd_);
  // Most clusters have no idle limit, and reading all jobs for each of them would be slow.
  const bool stops =
      cluster.idle != 0 && is_idle(cluster, plan, last_job_activity(cluster, now), now);
  if (!expires && !warns && !stops) co_return Result<void>();
  std::string event, text;
  const RecordEdit edit = editing(cluster, [&](Cluster& stored) -> Result<void> {
    if (stored.expires != cluster.expires || stored.touched != cluster.touched)
      return conflict("its owner has been there");
    if (expires) {
      stored.deleted = now;
      event = "cluster-expired";
      text = "has expired, and is deleted";
    } else if (warns) {
      stored.warned_of = stored.expires;
      event = "cluster-expires";
      text = "is deleted in " + duration_text(left) + " unless it is extended";
    } else {
      stored.stop("idle for " + duration_text(stored.idle));
      event = "cluster-idle";
      text = "is stopped: " + stored.stopped;
    }
    return {};
  });
  if (auto done = co_await store_.change(clusters_prefix + cluster.name, edit); !done)
    co_return done.error();
  herd_.log->info("cluster {} name={}", text, cluster.name);
  webhook_.tell(event, "cluster " + cluster.name + " " + text,
                {{"id", cluster.id},
                 {"name", cluster.name},
                 {"owner", cluster.owner},
                 {"expires", cluster.expires}});
  if (expires) co_return co_await jobs_.end_jobs_of(cluster.id, false);
  co_return Result<void>();
}

}  // namespace dockherd::agent
