#include "agent/controllers/clusters/cluster_host.hpp"

#include <utility>

#include "agent/controllers/clusters/shared_files.hpp"
#include "agent/controllers/workloads/herd_networks.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/runtime/helper_containers.hpp"
#include "agent/runtime/own_containers.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/move_names.hpp"
#include "base/workload_names.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds files_look{3}, files_stay{60}, pull_look{1};
constexpr std::chrono::milliseconds provision_look{10};

/// The container's name as a member of the cluster; empty for a task.
std::string node_name(const Cluster& cluster, const WorkloadContainer& container) {
  const std::string node = container.name.substr(0, container.name.find('.'));
  return container.name == cluster.container_of(node) &&
                 !container.label(cluster_node_label).empty()
             ? node
             : "";
}

}  // namespace

ClusterHost::ClusterHost(Herd& herd, const Store& store, const Daemons& daemons,
                         const OwnContainers& own_containers, const HelperContainers& helpers,
                         const WorkloadContainers& containers, const NetworkService& networks,
                         ImagePuller& puller, const VolumeBook& volumes, ControlLoop& loop)
    : herd_(herd),
      store_(store),
      daemons_(daemons),
      own_containers_(own_containers),
      helpers_(helpers),
      containers_(containers),
      networks_(networks),
      puller_(puller),
      volumes_(volumes),
      idle_(herd, daemons, containers) {
  loop.add_for_host("cluster files", std::chrono::seconds(1), [this] { reconcile(); });
}

/// A label alone does not make a container a member: images pass labels on, and users may set any.
std::map<std::string, WorkloadContainer> ClusterHost::containers_of(const Cluster& cluster) const {
  std::map<std::string, WorkloadContainer> own;
  for (const auto& [id, each] : containers_.all()) {
    if (each.label(cluster_label) != cluster.name) continue;
    const std::string owner(each.label(trust::owner_label));
    const bool is_job = is_task(each.name, each.label(task_label));
    if (is_job ? !is_same_owner(herd_, owner, cluster.owner) : owner != cluster.owner) continue;
    if (!node_name(cluster, each).empty() || is_job || is_leaving(each.name, id) ||
        serves_a_move(each.name, each.label(move_label)))
      own.emplace(id, each);
  }
  return own;
}

asio::awaitable<Result<void>> ClusterHost::provide_for(const json& body, TimePoint deadline) {
  const std::string name = text_at(body, {"Labels", cluster_label});
  if (name.empty() || text_at(body, {"HostConfig", "NetworkMode"}) != network_of_cluster(name))
    co_return Result<void>();
  auto cluster = store_.read<Cluster>(clusters_prefix + name);
  if (!cluster) co_return cluster.error();
  if (cluster->id.empty() || cluster->deleted != 0 ||
      !is_same_owner(herd_, text_at(body, {"Labels", trust::owner_label}), cluster->owner))
    co_return Error(errc::not_found, "it does not know the cluster " + name);
  co_return co_await provide(std::move(*cluster), deadline);
}

asio::awaitable<Result<void>> ClusterHost::provide(Cluster cluster, TimePoint deadline) {
  const auto provision = begin(cluster);
  while (provision->is_under_way) {
    if (herd_.clock.now() > deadline)
      co_return Error(errc::not_begun, "the cluster's network and files do not exist yet");
    co_await herd_.clock.sleep_for(provision_look);
  }
  co_return provision->outcome;
}

asio::awaitable<Result<json>> ClusterHost::fetch_image(std::string image) {
  const HostDaemon own = daemons_.own();
  const auto known = co_await own.inspect_image(image);
  if (!known) co_return known.error();
  if (!known->is_null()) co_return json::object();
  const auto pulled =
      co_await puller_.pull(image, docker_client::Headers(), herd_.clock.now() + pull_look);
  if (pulled) co_return json::object();
  if (pulled.error().code == errc::image_pulling) co_return pulled.error();
  Error missing(errc::docker_refused, "No such image: " + image + ": " + pulled.error().message);
  missing.docker_status = 404;
  co_return missing;
}

std::shared_ptr<ClusterHost::Provision> ClusterHost::begin(const Cluster& cluster) {
  auto& provision = provisions_[cluster.id];
  if (!provision) provision = std::make_shared<Provision>();
  provision->needed = herd_.clock.now();
  if (!std::exchange(provision->is_under_way, true))
    herd_.tasks.spawn("cluster", carry_out(cluster, provision));
  return provision;
}

asio::awaitable<void> ClusterHost::carry_out(Cluster cluster,
                                             std::shared_ptr<Provision> provision) {
  const HostDaemon own = daemons_.own();
  Result<void> outcome;
  const auto network = co_await own.find("/networks/" + cluster.network());
  if (!network) outcome = network.error();
  if (network &&
      (network->is_null() || text_at(*network, {"Labels", trust::owner_label}) != cluster.owner))
    outcome = co_await provide_network(daemons_.api(), cluster.network(), cluster.owner);
  if (outcome && !cluster.share.empty()) {
    const auto is_new = co_await provide_files(helpers_, volumes_, cluster);
    if (!is_new) outcome = Error(errc::declined, "no shared files: " + is_new.error().message);
    if (is_new && (*is_new || !provision->has_succeeded)) co_await revive(cluster, *is_new);
  }
  provision->has_succeeded |= outcome.has_value();
  provision->outcome = outcome;
  provision->is_under_way = false;
  provision->ended = herd_.clock.now();
}

/// Starts the members that Docker could not start without their files. A volume is mounted again
/// only when all its containers have stopped.
asio::awaitable<void> ClusterHost::revive(const Cluster& cluster, bool lost_files) {
  const HostDaemon own = daemons_.own();
  const auto containers = containers_of(cluster);
  std::vector<std::string> nodes;
  for (const auto& [id, container] : containers) {
    const auto inspection = co_await own.inspect(id);
    if (!inspection) continue;
    const json& state = member_at(*inspection, {"State"});
    const bool stops = lost_files && member_at(state, {"Running"}) == true;
    if (stops) co_await own_containers_.act_on(id, ContainerOperation::stop);
    if (!node_name(cluster, container).empty() &&
        (stops || find_text(state, "Error").contains(cluster.id)))
      nodes.push_back(id);
  }
  if (!cluster.stopped.empty()) co_return;
  for (const std::string& id : nodes)
    co_await own_containers_.act_on(id, ContainerOperation::start);
}

asio::awaitable<void> ClusterHost::withdraw(std::string id, std::shared_ptr<Provision> provision) {
  co_await withdraw_files(helpers_, id);
  provision->outcome = Error(errc::busy, "the cluster's files were just unmounted");
  provision->is_under_way = false;
  provisions_.erase(id);
}

void ClusterHost::reconcile() {
  const TimePoint now = herd_.clock.now();
  std::set<std::string> here;
  for (const auto& [id, container] : containers_.all())
    here.insert(clusters_prefix + container.label(cluster_label));
  for (const auto& record : store_.all(clusters_prefix)) {
    const bool is_home = find_text(record->body, "home") == herd_.settings.hostname;
    const auto provision = provisions_.find(find_text(record->body, "id"));
    const bool is_known = provision != provisions_.end();
    if (!record->is_sure || amount_at(record->body, {"deleted"}) != 0) continue;
    if (!is_home && !here.contains(record->key)) {
      if (is_known && now - provision->second->needed > files_stay &&
          !std::exchange(provision->second->is_under_way, true))
        herd_.tasks.spawn("cluster", withdraw(provision->first, provision->second));
      continue;
    }
    const auto read = body_of<Cluster>(*record);
    if (!read) continue;
    const Cluster& cluster = *read;
    if (!is_known || now - provision->second->ended > files_look) begin(cluster);
    if (cluster.idle == 0) continue;
    for (const auto& [id, container] : containers_of(cluster)) {
      if (container.state == "running" && !node_name(cluster, container).empty())
        idle_.watch(id, std::chrono::seconds(std::min<std::int64_t>(cluster.idle / 4, 60)));
    }
  }
  idle_.forget_stopped();
}

ClusterPart ClusterHost::part_of(const Cluster& cluster) const {
  ClusterPart part;
  std::set<std::string> own;
  for (const auto& [id, each] : containers_of(cluster)) {
    const std::string node = node_name(cluster, each);
    part.is_moving |= node.empty() && !is_task(each.name, each.label(task_label));
    if (node.empty()) continue;
    part.nodes.push_back({node, id, herd_.settings.hostname, each.label(cluster_node_label),
                          each.state, each.status, idle_.quiet_seconds(id),
                          std::string(docker_client::health_name(each.health))});
    own.insert(node);
  }
  if (own.empty() && cluster.home != herd_.settings.hostname) return part;
  const bool is_linked = networks_.is_linked(cluster.network());
  for (const auto& [node, service] : cluster.nodes()) {
    if (is_linked ? !networks_.resolves(node, cluster.network()) : !own.contains(node))
      part.unresolved.insert(node);
  }
  const auto provision = provisions_.find(cluster.id);
  if (provision != provisions_.end() && !provision->second->outcome) {
    part.files_problem = provision->second->outcome.error().message;
  } else if (!cluster.share.empty() &&
             (provision == provisions_.end() || !provision->second->has_succeeded)) {
    part.files_problem = "the shared files are being mounted";
  }
  return part;
}

asio::awaitable<Result<json>> ClusterHost::survey(std::vector<std::string> names) {
  if (auto done = co_await daemons_.hosts().own_list(
          false, herd_.clock.now() + herd_.settings.task_timeout);
      !done)
    co_return done.error();
  json all = json::object();
  for (const std::string& name : names) {
    const auto cluster = store_.read<Cluster>(clusters_prefix + name);
    if (!cluster || cluster->id.empty()) continue;
    ClusterPart part = part_of(*cluster);
    for (SeenNode& node : part.nodes) {
      const bool is_coming_up =
          node.state == "running" && cluster->observed_generation != cluster->generation;
      if (!cluster->stopped.empty() ||
          (!is_coming_up && node.state != "exited" && node.state != "restarting"))
        continue;
      const HostDaemon own = daemons_.own();
      const auto inspection = co_await own.inspect(node.id);
      if (!inspection) co_return inspection.error();
      if (!inspection->is_null()) take_inspection(node, *inspection, herd_.clock.wall_now());
    }
    all[name] = part;
  }
  co_return all;
}

asio::awaitable<Result<void>> ClusterHost::clear(Workload work) {
  // Only id, name and owner are used, so that a cluster with a damaged record can be deleted.
  Cluster cluster;
  static_cast<Workload&>(cluster) = std::move(work);
  const HostDaemon own = daemons_.own();
  // A late request must not touch a new cluster of that name.
  if (const auto now = store_.read<Workload>(clusters_prefix + cluster.name);
      !now || now->id != cluster.id || now->deleted == 0)
    co_return Error(errc::declined, "it has not heard of the deletion");
  while (provisions_.contains(cluster.id) && provisions_[cluster.id]->is_under_way)
    co_await herd_.clock.sleep_for(provision_look);
  provisions_.erase(cluster.id);
  if (auto done = co_await daemons_.hosts().own_list(
          false, herd_.clock.now() + herd_.settings.task_timeout);
      !done)
    co_return done.error();
  const auto containers = containers_of(cluster);
  for (const auto& [id, container] : containers) {
    if (auto done = co_await own.discard(id); !done) co_return done.error();
  }
  if (auto done = co_await withdraw_files(helpers_, cluster.id); !done) co_return done.error();
  if (auto done = co_await helpers_.remove_all_of(cluster.id); !done) co_return done.error();
  auto network = co_await own.find("/networks/" + cluster.network());
  if (!network) co_return network.error();
  // The daemon refuses to remove the network while other containers are in it.
  if (text_at(*network, {"Labels", trust::owner_label}) == cluster.owner)
    co_await own.remove("/networks/" + cluster.network());
  co_return Result<void>();
}

asio::awaitable<std::map<std::string, ClusterView>> survey_clusters(Herd& herd, const Store& store,
                                                                    std::vector<Cluster> clusters) {
  std::map<std::string, ClusterView> views;
  json names;
  for (const Cluster& cluster : clusters) {
    names.push_back(cluster.name);
    for (const auto& [node, host] : cluster.placed) {
      if (store.is_forgotten(host)) views[cluster.name][host].is_forgotten = true;
    }
    if (store.is_forgotten(cluster.home)) views[cluster.name][cluster.home].is_forgotten = true;
  }
  if (names.empty()) co_return views;
  json question{{"names", std::move(names)}};
  const auto answers = co_await ask_hosts(herd, working_hosts(herd), "survey", std::move(question),
                                          herd.settings.task_timeout);
  for (const auto& [host, answer] : answers) {
    if (!answer) continue;
    for (const auto& [name, value] : answer->items()) {
      // A malformed answer counts as no answer, not as a host without members.
      if (auto part = struct_from<ClusterPart>(value, name); part)
        views[name][host] = std::move(*part);
    }
  }
  co_return views;
}

}  // namespace dockherd::agent
