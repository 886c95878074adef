#include "agent/controllers/clusters/cluster_actions.hpp"

#include "agent/controllers/clusters/cluster_host.hpp"
#include "agent/controllers/clusters/cluster_setup.hpp"
#include "agent/controllers/workloads/deletion.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/runtime/transfers.hpp"
#include "base/split.hpp"
#include "base/tar_writer.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/images/own_images.hpp"
#include "model/served_container.hpp"

namespace dockherd::agent {

namespace {

/// A workspace writes its token here. Viewers can read a container's variables and logs, but not
/// its files.
constexpr const char* token_file = "/tmp/workspace-token";
constexpr std::uint64_t longest_token = 256;

std::string state_of(const Cluster& cluster, const ClusterPlan& plan) {
  const bool is_pending = cluster.observed_generation != cluster.generation;
  if (cluster.deleted != 0) return "deleting";
  if (cluster.is_refused) return "failed";
  if (!cluster.stopped.empty()) return is_pending ? "stopping" : "stopped";
  if (is_pending) return plan.has_failed ? "failed" : "starting";
  return plan.missing.empty() ? "ready" : "degraded";
}

json cluster_row(Herd& herd, const Store& store, const Cluster& cluster, const ClusterView& view,
                 const trust::Principal& caller) {
  ClusterPlan plan = plan_cluster(cluster, view);
  if (cluster.deleted != 0) {
    plan.missing.clear();
    for (const std::string& host : hosts_away(herd, store, cluster))
      plan.missing.push_back(host + " is away");
  }
  const std::string stuck =
      store.why_stuck(store.last_of(clusters_prefix + cluster.name), working_hosts(herd));
  for (const std::string& problem : {cluster.problem, stuck}) {
    if (!problem.empty()) plan.missing.insert(plan.missing.begin(), problem);
  }
  json row = row_of(cluster, caller), nodes = json::array(), services = json::object();
  for (const auto& [service, settings] : cluster.services) {
    services[service] = {{"image", find_text(settings.container, "Image")},
                         {"replicas", settings.replicas}};
    for (std::int64_t number = 1; number <= settings.replicas; ++number) {
      const std::string name = service + "-" + std::to_string(number);
      const SeenNode& node = plan.nodes[name];
      nodes.push_back({{"name", name},
                       {"container", cluster.container_of(name)},
                       {"id", node.id},
                       {"host", node.id.empty() ? plan.placed[name] : node.host},
                       {"state", node.id.empty() ? "missing" : node.state}});
    }
  }
  row.update({{"state", state_of(cluster, plan)},
              {"missing", plan.missing},
              {"stopped", cluster.stopped},
              {"nodes", nodes},
              {"services", services},
              {"limits", cluster.limits},
              {"share", cluster.share},
              {"home", cluster.home},
              {"workspace", !cluster.domain.empty()},
              {"idle", cluster.idle},
              {"expires", cluster.expires}});
  return row;
}

asio::awaitable<Result<json>> list_clusters(Herd& herd, const Store& store, trust::Principal caller,
                                            std::optional<std::string> name) {
  auto records = store.all(clusters_prefix);
  if (name) {
    auto record = find_workload(store, caller, clusters_prefix, *name);
    if (!record) co_return record.error();
    records.assign(1, *record);
  }
  std::vector<Cluster> clusters;
  json answer{{"clusters", json::array()}};
  for (const auto& record : records) {
    if (!may_see(caller, *record)) continue;
    auto cluster = body_of<Cluster>(*record);
    if (!cluster && name) co_return cluster.error();
    cluster ? clusters.push_back(std::move(*cluster))
            : answer["unreadable"].push_back(cluster.error().message);
  }
  auto views = co_await survey_clusters(herd, store, clusters);
  for (const Cluster& cluster : clusters)
    answer["clusters"].push_back(cluster_row(herd, store, cluster, views[cluster.name], caller));
  co_return answer;
}

asio::awaitable<Result<engine_api::FoundContainer>> find_node(Herd& herd, const Store& store,
                                                              const Daemons& daemons,
                                                              const Cluster& cluster,
                                                              std::string node) {
  const std::vector asked(1, cluster);
  auto views = co_await survey_clusters(herd, store, asked);
  const ClusterPlan plan = plan_cluster(cluster, views[cluster.name]);
  if (!plan.nodes.contains(node))
    co_return Error(errc::not_found,
                    "no member " + quote_json(node) + " of " + cluster.short_name() + " is there");
  co_return co_await daemons.hosts().find(plan.nodes.at(node).id);
}

asio::awaitable<Result<json>> open_workspace(Herd& herd, const Store& store, const Daemons& daemons,
                                             Cluster cluster) {
  const NodeSettings& settings = herd.settings;
  if (cluster.domain.empty())
    co_return conflict(cluster.short_name() + " has no workspace: create one with --workspace");
  if (!cluster.stopped.empty())
    co_return conflict(cluster.short_name() + " is stopped: start it first");
  if (!daemons.hosts().serves_all_ports())
    co_return conflict(settings.hostname + " serves no HTTP routes: see \"dockherd doctor\"");
  auto workspace =
      co_await find_node(herd, store, daemons, cluster, std::string(workspace_service) + "-1");
  if (!workspace) co_return workspace.error();
  const auto archive = co_await read_small_file(daemons.api(), workspace->id, token_file);
  const auto files = files_in(archive ? *archive : std::string_view());
  const auto words =
      split_at(files.empty() ? "" : files.begin()->second.substr(0, longest_token), " \r\n");
  if (words.empty())
    co_return conflict("the workspace has not started yet, or does not write " +
                       std::string(token_file));
  const bool has_wildcard = !settings.acme.email.empty() && !settings.acme.dns_provider.empty();
  const bool is_secure =
      (!settings.web_certificates.empty() || has_wildcard) && cluster.domain != "localhost";
  const std::string port =
      text_at(cluster.services[workspace_service].container, {"Labels", model::web_port_label});
  const std::string path = "/?token=" + docker_client::url_encode(words.front());
  co_return json{{"url", (is_secure ? "https://" : "http://") + cluster.workspace_host() + path},
                 {"host", cluster.workspace_host()},
                 {"path", path},
                 {"container", cluster.container_of(std::string(workspace_service) + "-1")},
                 {"port", std::max<std::int64_t>(digits_of(port), 0)},
                 {"entry_port", settings.ingress_port + 1}};
}

/// The host that stores the files creates the helper container. With shared storage any host can.
asio::awaitable<Result<json>> offer_shared_files(Herd& herd, Cluster cluster) {
  if (cluster.share.empty() || cluster.deleted != 0)
    co_return conflict(cluster.short_name() + " has no shared files");
  const auto agents =
      herd.nodes.named(cluster.home.empty() ? herd.settings.hostname : cluster.home);
  if (agents.empty())
    co_return Error(errc::peer_lost, "its files are on " + cluster.home + ", which is away");
  const auto id = co_await ask_step(herd, agents.front(), "offer", cluster,
                                    herd.settings.new_container_timeout);
  if (!id) co_return id.error();
  co_return json{{"container", *id}};
}

asio::awaitable<Result<void>> spread_saved(const HostDaemon& source, std::string image) {
  std::vector<engine_api::HerdNode> others = source.api().herd.nodes();
  std::erase_if(others, [&source](const auto& each) {
    return each.view.name == source.name() || !each.daemon_up;
  });
  if (others.empty()) co_return Result<void>();
  const auto copied =
      co_await transfer_image(source.api(), source.node(), std::move(others), std::move(image));
  if (copied) co_return copied;
  co_return Error(
      errc::peer_lost,
      "saved on " + source.name() + ", but not all hosts got the image: " + copied.error().message);
}

asio::awaitable<Result<json>> save_node(Herd& herd, const Store& store, const Daemons& daemons,
                                        Cluster cluster, Fields& fields, trust::Principal caller) {
  const std::string image = fields.text("image"),
                    name = fields.has("node") ? fields.text("node") : "node-1";
  fields.expect(!image.empty(), "image", "a name for the image");
  fields.expect(cluster.domain.empty() || name != std::string(workspace_service) + "-1", "node",
                "a member other than the workspace, whose token would end up in the image");
  if (auto done = fields.verdict(); !done) co_return done.error();
  auto node = co_await find_node(herd, store, daemons, cluster, name);
  if (!node) co_return node.error();
  const HostDaemon host = daemons.of(node->node);
  auto container = co_await host.find("/containers/" + node->id + "/json?size=1");
  if (!container) co_return container.error();
  // A commit cannot remove labels, so they are emptied.
  json labels = json::object(), left_out = json::array();
  for (const auto& [key, value] : member_at(*container, {"Config", "Labels"}).items()) {
    if (key.starts_with("dockherd.")) labels[key] = "";
  }
  for (const json& mount : member_at(*container, {"Mounts"}))
    left_out.push_back(find_text(mount, "Destination"));
  if (!caller.is_admin()) {
    const auto bytes = static_cast<std::int64_t>(amount_at(*container, {"SizeRootFs"}));
    if (auto done = co_await engine_api::check_own_image(daemons.api(), caller.name, image, bytes);
        !done)
      co_return done.error();
    labels[engine_api::image_maker_label] = caller.name;
  }
  const std::size_t folder = image.rfind('/') + 1;
  const auto [last, tag] = halves_of(std::string_view(image).substr(folder), ':', "latest");
  const std::string target = "/commit?container=" + node->id + "&repo=" +
                             docker_client::url_encode(image.substr(0, folder).append(last)) +
                             "&tag=" + docker_client::url_encode(tag);
  json config{{"Labels", labels}};
  if (auto done = co_await host.post(target, std::move(config)); !done) co_return done.error();
  if (auto done = co_await spread_saved(host, image); !done) co_return done.error();
  co_return json{{"image", image}, {"left_out", left_out}};
}

}  // namespace

asio::awaitable<Result<json>> ClusterActions::serve(WorkloadAction action,
                                                    trust::Principal caller) {
  Fields fields(action.fields);
  const std::string& operation = action.operation;
  const auto name = fields.has("name") ? std::optional(fields.text("name")) : std::nullopt;
  Result<void> changed;
  if (operation == "create-cluster" || operation == "up") {
    changed = co_await setup_.set_up(action, caller);
  } else if (operation != "list-clusters") {
    auto record = find_workload(store_, caller, clusters_prefix, name.value_or(""));
    if (!record) co_return record.error();
    if (operation == "delete-cluster") {
      std::string id = find_text((*record)->body, "id");
      if (auto done = co_await jobs_.end_jobs_of(std::move(id), true); !done)
        co_return done.error();
      co_return co_await delete_workload(herd_, store_, *record);
    }
    const auto read = body_of<Cluster>(**record);
    if (!read) co_return read.error();
    const Cluster& cluster = *read;
    if (operation == "open-cluster")
      co_return co_await open_workspace(herd_, store_, daemons_, cluster);
    if (operation == "cluster-files") co_return co_await offer_shared_files(herd_, cluster);
    if (operation == "save-node")
      co_return co_await save_node(herd_, store_, daemons_, cluster, fields, caller);
    const RecordEdit turn = editing(cluster, [&](Cluster& now) {
      operation == "start-cluster" ? now.start(wall_seconds(herd_)) : now.stop("on request");
      return Result<void>();
    });
    if (operation == "scale-cluster") changed = co_await setup_.scale(cluster, fields);
    if (operation == "extend-cluster") changed = co_await setup_.extend(cluster, fields, caller);
    if (operation == "start-cluster" || operation == "stop-cluster")
      changed = co_await store_.change((*record)->key, turn);
  }
  if (!changed) co_return changed.error();
  co_return co_await list_clusters(herd_, store_, caller, name);
}

}  // namespace dockherd::agent
