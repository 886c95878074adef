#include "agent/controllers/clusters/cluster_setup.hpp"

#include <algorithm>

#include "agent/actions/template_store.hpp"
#include "agent/claims/user_rules.hpp"
#include "agent/controllers/clusters/cluster_request.hpp"
#include "agent/controllers/jobs/job_request.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/controllers/workloads/shared_time.hpp"
#include "agent/state/host_daemon.hpp"
#include "agent/store/split_guard.hpp"
#include "base/durations.hpp"
#include "base/text.hpp"
#include "docker_client/docker_requests.hpp"
#include "model/default_limits.hpp"
#include "trust/token.hpp"

namespace dockherd::agent {

namespace {

/// Each takes a network, and a daemon has some thirty ranges for them.
constexpr std::size_t most_clusters_of_an_operator = 8, most_clusters_of_an_admin = 500;

/// The herd's setting is the default, and for operators the limit.
Result<std::int64_t> within_setting(std::optional<std::int64_t> asked,
                                    std::chrono::milliseconds setting,
                                    const trust::Principal& caller, const std::string& field) {
  const std::int64_t most = std::chrono::ceil<std::chrono::seconds>(setting).count();
  if (!asked || most == 0 || caller.is_admin() || (*asked > 0 && *asked <= most))
    return asked.value_or(most);
  return bad_field(field, field + " must be at most " + duration_text(most) + " in this herd");
}

Result<void> add_workspace(const NodeSettings& settings, const ClusterRequest& request,
                           Cluster& cluster) {
  cluster.domain.clear();
  if (request.workspace.empty()) return {};
  if (cluster.services.contains(workspace_service))
    return Error(errc::bad_request,
                 "a cluster with a workspace cannot have another service of that name");
  auto body = TemplateStore(settings.templates).load(request.workspace);
  if (!body) return Error(body.error()).at_field("workspace");
  json inherited = cluster.inheritance();
  for (const json& variable : member_at(*body, {"Env"})) inherited["Env"].push_back(variable);
  body->merge_patch(inherited);
  if (!request.workspace_image.empty()) (*body)["Image"] = request.workspace_image;
  cluster.services[workspace_service].container = *body;
  cluster.domain = settings.workspace_domain;
  return {};
}

/// The host that was asked, unless it takes no containers.
std::string home_for_files(Herd& herd, const Daemons& daemons) {
  std::string home;
  for (const engine_api::HerdNode& node : daemons.hosts().nodes()) {
    if (node.schedulable && node.daemon_up && node.is_after_0_1 && (home.empty() || node.self))
      home = node.view.name;
  }
  return home.empty() ? herd.settings.hostname : home;
}

/// `time` is when its lifetime starts.
Result<void> take_request(Herd& herd, const Daemons& daemons, const ClusterRequest& request,
                          const trust::Principal& caller, std::int64_t time, Cluster& cluster) {
  const NodeSettings& settings = herd.settings;
  auto idle = within_setting(request.idle, settings.cluster_idle, caller, "idle");
  if (!idle) return idle.error();
  auto lifetime = within_setting(request.lifetime, settings.cluster_expire, caller, "expire");
  if (!lifetime) return lifetime.error();
  cluster.idle = *idle;
  // Repeating the request never shortens the cluster's lifetime.
  if (cluster.expires != 0 || cluster.touched == 0 || request.lifetime) {
    if (*lifetime != 0) cluster.expires = std::max(cluster.expires, time + *lifetime);
    if (request.lifetime == 0) cluster.expires = 0;
    if (*lifetime != 0) cluster.lifetime = *lifetime;
  }
  cluster.services = request.services;
  if (auto done = add_workspace(settings, request, cluster); !done) return done.error();
  cluster.share = request.share;
  if (!cluster.share.empty() && cluster.secret.empty()) {
    cluster.secret = trust::hash_of(trust::new_token());
    cluster.storage = settings.shared_files;
    if (cluster.storage.empty()) cluster.used.insert(cluster.home = home_for_files(herd, daemons));
  }
  // Half of the quota is left for tasks.
  if (cluster.limits.empty())
    cluster.limits = model::default_limits(
        quota_of(herd, cluster.owner), 2 * std::max<std::int64_t>(std::ssize(cluster.nodes()), 2));
  cluster.start(wall_seconds(herd));
  if (!request.starts) cluster.stop("it has not been started yet");
  return {};
}

Resources taken_by(const Cluster& cluster) {
  Resources all;
  for (const auto& [name, service] : cluster.services) {
    const Resources each = asked_by(cluster.joined(service.container));
    all = sum(all, {each.memory_bytes * service.replicas, each.nano_cpus * service.replicas,
                    service.replicas});
  }
  return all;
}

/// Refuses a cluster that would fail halfway through its creation.
asio::awaitable<Result<void>> check_cluster(Herd& herd, QuotaArbiter& quotas, const Cluster& before,
                                            const Cluster& after) {
  const Resources old = taken_by(before), all = taken_by(after);
  if (all.containers > most_nodes)
    co_return Error(errc::bad_request,
                    "a cluster can have up to " + std::to_string(most_nodes) + " nodes");
  for (const auto& [name, service] : after.services) {
    if (auto done = check_container(herd, after.owner, after.body_of(name + "-1", name)); !done)
      co_return done.error();
  }
  const Resources more =
      larger({}, {all.memory_bytes - old.memory_bytes, all.nano_cpus - old.nano_cpus,
                  all.containers - old.containers});
  if (more == Resources() || quota_of(herd, after.owner).empty()) co_return Result<void>();
  co_return co_await quotas.has_room(after.owner, more);
}

/// An external volume must exist: otherwise a create would silently add an empty one.
asio::awaitable<Result<void>> check_external(const Daemons& daemons, const ClusterRequest& request,
                                             const trust::Principal& caller) {
  const std::vector<engine_api::HerdNode> nodes = daemons.hosts().nodes();
  for (const auto& [key, name] : request.external_volumes) {
    bool exists = false;
    for (auto node = nodes.begin(); node != nodes.end() && !exists; ++node) {
      if (!node->daemon_up) continue;
      const HostDaemon host = daemons.of(*node);
      const auto volume = co_await host.find("/volumes/" + docker_client::url_encode(name));
      exists =
          volume && !volume->is_null() &&
          (caller.is_admin() || text_at(*volume, {"Labels", trust::owner_label}) == caller.name);
    }
    if (!exists)
      co_return bad_field("volumes." + key,
                          "volumes." + key +
                              " is external, and no host that answers has a volume " +
                              quote_json(name) + ": create it first");
  }
  co_return Result<void>();
}

Result<std::vector<Job>> jobs_of(Herd& herd, const Store& store, const ClusterRequest& request,
                                 const trust::Principal& caller, const Cluster& cluster) {
  std::vector<Job> jobs;
  for (const auto& [name, asked] : request.jobs) {
    auto job = prepare_job(herd, store, caller, name, asked, &cluster);
    if (!job) return job.error();
    if (auto done = may_submit(*job, store.last_of(jobs_prefix + job->name).body, true); !done)
      return done.error();
    job->part_of = cluster.id;
    jobs.push_back(*job);
  }
  return jobs;
}

}  // namespace

asio::awaitable<Result<void>> ClusterSetup::set_up(WorkloadAction action, trust::Principal caller) {
  Fields fields(action.fields);
  const std::string name = fields.name("name");
  const bool starts = !fields.has("start") || fields.flag("start");
  if (auto done = fields.verdict(); !done) co_return done.error();
  auto work =
      new_workload(herd_, store_, caller, clusters_prefix, name,
                   caller.is_admin() ? most_clusters_of_an_admin : most_clusters_of_an_operator);
  if (!work) co_return work.error();
  const bool is_file = action.operation == "up";
  auto request = is_file ? read_compose(fields.any("body"), *work) : read_cluster(action.fields);
  if (!request) co_return request.error();
  request->starts = starts;
  const std::string key = clusters_prefix + work->name;
  const auto stored = store_.read<Cluster>(key);
  if (!stored) co_return stored.error();
  const Cluster& before = *stored;
  Cluster cluster = before;
  if (before.id.empty()) static_cast<Workload&>(cluster) = *work;
  if (before.deleted != 0) co_return conflict("the cluster " + name + " is still being deleted");
  const SharedTime time = co_await ask_time(herd_, store_, key);
  if (auto done = take_request(herd_, daemons_, *request, caller, time.latest, cluster); !done)
    co_return done.error();
  cluster.is_of_a_file = is_file;
  const Error exists =
      conflict("there is another cluster " + name +
               ": choose another name, or delete it with \"dockherd cluster rm " + name + "\"");
  const bool is_same =
      json(before.services) == json(cluster.services) && before.share == cluster.share;
  if (!before.id.empty() && !(is_file ? before.is_of_a_file : is_same)) co_return exists;
  if (auto done = co_await check_external(daemons_, *request, caller); !done)
    co_return done.error();
  auto jobs = jobs_of(herd_, store_, *request, caller, cluster);
  if (!jobs) co_return jobs.error();
  if (auto done = co_await check_cluster(herd_, quotas_, before, cluster); !done)
    co_return done.error();
  const RecordEdit update = editing(cluster, [&](Cluster& now) {
    return take_request(herd_, daemons_, *request, caller, time.latest, now);
  });
  const RecordEdit edit = [&](json& body) -> Result<void> {
    if (body.is_null() && before.id.empty()) body = cluster;
    if (find_text(body, "id") != cluster.id) return exists;
    return before.id.empty() ? Result<void>() : update(body);
  };
  if (auto done = co_await change_or_create(herd_, store_, key, edit, &may_create_workload); !done)
    co_return done.error();
  for (const Job& job : *jobs) {
    if (auto done = co_await submit(herd_, store_, job, true); !done) co_return done.error();
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> ClusterSetup::scale(Cluster cluster, Fields& fields) {
  std::vector<std::string> names;
  for (const auto& [name, service] : cluster.services) {
    if (name != workspace_service || cluster.domain.empty()) names.push_back(name);
  }
  const std::string service =
      fields.has("service") || names.size() != 1 ? fields.text("service") : names.front();
  const std::int64_t count = fields.number("nodes", 0, most_nodes, -1);
  fields.expect(count >= 0, "nodes", "a number");
  fields.expect(std::count(names.begin(), names.end(), service) > 0, "service",
                "one of " + join(names));
  if (auto done = fields.verdict(); !done) co_return done.error();
  const auto resize = [&](Cluster& now) {
    if (now.services.contains(service)) now.services[service].replicas = count;
    now.touched = wall_seconds(herd_);
    now.next_generation();
    return Result<void>();
  };
  Cluster after = cluster;
  resize(after);
  if (auto done = co_await check_cluster(herd_, quotas_, cluster, after); !done)
    co_return done.error();
  const RecordEdit edit = editing(cluster, resize);
  co_return co_await store_.change(clusters_prefix + cluster.name, edit);
}

asio::awaitable<Result<void>> ClusterSetup::extend(Cluster cluster, Fields& fields,
                                                   trust::Principal caller) {
  auto time = within_setting(fields.seconds("expire", cluster.lifetime),
                             herd_.settings.cluster_expire, caller, "expire");
  if (!time) co_return time.error();
  if (auto done = fields.verdict(); !done) co_return done.error();
  const SharedTime shared = co_await ask_time(herd_, store_, clusters_prefix + cluster.name);
  const RecordEdit edit = editing(cluster, [&](Cluster& now) {
    now.lifetime = *time;
    now.expires = *time == 0 ? 0 : shared.latest + *time;
    return Result<void>();
  });
  co_return co_await store_.change(clusters_prefix + cluster.name, edit);
}

}  // namespace dockherd::agent
