#include "agent/swarm/swarm_api.hpp"

#include <algorithm>

#include "agent/controllers/leader.hpp"
#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/controllers/services/task_body.hpp"
#include "agent/store/split_guard.hpp"
#include "agent/swarm/object_lookup.hpp"
#include "agent/swarm/project_tokens.hpp"
#include "agent/swarm/swarm_roles.hpp"
#include "base/hex.hpp"
#include "base/project_labels.hpp"
#include "base/swarm_paths.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::minutes longest_wait_for_tasks{2};
constexpr std::chrono::milliseconds stopping_tasks_look{50};

/// The networks of the revisions that tasks have or will get.
std::set<std::string> networks_needed_by(const Service& service) {
  std::set<std::string> revisions{service.revision}, networks;
  if (service.is_removed) return networks;
  for (const ServiceTask& task : service.tasks) {
    if (task.is_wanted()) revisions.insert(task.revision);
  }
  for (const std::string& hash : revisions) {
    for (std::string& name : networks_of(service.revisions.at(hash)))
      networks.insert(std::move(name));
  }
  return networks;
}

}  // namespace

bool SwarmApi::is_active() const {
  return store_.find(swarm_key) != nullptr;
}

asio::awaitable<void> SwarmApi::wait_until_known() {
  if (herd_.clock.now() < herd_.started + records_known_after)
    co_await herd_.clock.sleep_until(herd_.started + records_known_after);
}

json SwarmApi::swarm_view() const {
  const auto swarm = store_.read<SwarmRecord>(swarm_key);
  json view = swarm ? swarm_object(swarm->id, 1, swarm->created, 0) : json::object();
  view["Spec"] = {{"Name", "default"},
                  {"Labels", json::object()},
                  {"Orchestration", {{"TaskHistoryRetentionLimit", 2}}},
                  {"EncryptionConfig", {{"AutoLockManagers", false}}}};
  return view;
}

json SwarmApi::info() {
  const ServiceHosts hosts = nodes_.nodes();
  json managers = json::array();
  for (const auto& [node, status] : herd_.nodes.nodes())
    managers.push_back({{"NodeID", node_id_of(status.hostname)}, {"Addr", status.address}});
  const ServiceHost& own = hosts.at(herd_.settings.hostname);
  return {{"NodeID", own.id},
          {"NodeAddr", own.address},
          {"LocalNodeState", "active"},
          {"ControlAvailable", true},
          {"Error", ""},
          {"RemoteManagers", managers},
          {"Nodes", hosts.size()},
          {"Managers", hosts.size()},
          {"Cluster", swarm_view()}};
}

asio::awaitable<Result<SwarmAnswer>> SwarmApi::init() {
  if (auto may = may_create_record(herd_, store_, swarm_key); !may) co_return may.error();
  SwarmRecord swarm;
  swarm.id = swarm_id_of(hex_of(herd_.random()));
  swarm.created = wall_milliseconds(herd_.clock);
  const RecordEdit edit = [&swarm](json& body) -> Result<void> {
    if (body.is_null()) body = swarm;
    if (find_text(body, "id") == swarm.id) return {};
    return swarm_refusal(503,
                         "This node is already part of a swarm, as is every host of its herd.");
  };
  if (auto written = co_await change_or_create(herd_, store_, swarm_key, edit); !written)
    co_return written.error();
  co_return SwarmAnswer{200, node_id_of(herd_.settings.hostname)};
}

/// As at the last manager of a swarm, all that the swarm has is removed. What `dockherd up` has
/// created needs no swarm, and stays.
asio::awaitable<Result<SwarmAnswer>> SwarmApi::leave(bool is_forced) {
  std::map<std::string, std::string> services;
  for (const auto& [name, entry] : book_.all()) {
    if (!entry.service->is_removed &&
        !entry.service->current().service_labels.contains(compose_project_label))
      services[name] = entry.service->id;
  }
  if (!is_forced)
    co_return swarm_refusal(503, "This ends the swarm on all hosts of the herd, and removes its " +
                                     std::to_string(services.size()) +
                                     " services and all secrets and configs. Use `--force` to do "
                                     "that. \"dockherd host rm\" removes one host.");
  for (const auto& each : services) {
    if (auto removed = co_await writer_.remove(each.first, each.second); !removed)
      co_return removed.error();
  }
  const RecordEdit erase = [](json& body) {
    body = json();
    return Result<void>();
  };
  std::set<std::string> needed;
  for (const auto& [name, entry] : book_.all()) {
    if (entry.service->is_removed || services.contains(name)) continue;
    for (const auto& [key, version] : entry.service->current().files) needed.insert(key);
  }
  const std::vector<std::string> prefixes{secrets_prefix, configs_prefix, swarm_key};
  for (const std::string& prefix : prefixes) {
    const std::vector<Store::Version> records = store_.all(prefix);
    for (const Store::Version& record : records) {
      if (member_at(record->body, {"labels"}).contains(compose_project_label) ||
          needed.contains(record->key))
        continue;
      if (auto erased = co_await store_.change(record->key, erase); !erased)
        co_return erased.error();
    }
  }
  co_return SwarmAnswer();
}

asio::awaitable<Result<SwarmAnswer>> SwarmApi::call(engine_api::SwarmRequest request) {
  SwarmCall call(std::move(request));
  if (is_call_of_own_deploy(call)) call.caller.role = trust::Role::admin;
  if (auto allowed = check_role(call); !allowed) co_return allowed.error();
  if (call.kind == "projects") co_return co_await projects_.serve(std::move(call));
  if (call.kind == "nodes") co_return co_await nodes_.serve(std::move(call));
  if (call.kind == "secrets" || call.kind == "configs")
    co_return co_await secrets_.serve(std::move(call));
  if (call.kind != "swarm" && call.method == "GET") {
    auto answer = reader_.serve(call);
    if (answer && call.caller.role == trust::Role::monitor) drop_variables(answer->body);
    co_return answer;
  }
  if (call.path == compose_plan_path && call.method == "POST")
    co_return co_await files_.plan(std::move(call));
  if (call.path == compose_deploy_path && call.method == "POST")
    co_return co_await files_.deploy(std::move(call));
  if (call.path == lookup_path && call.method == "POST") {
    auto found = co_await look_up_objects(daemons_.api(), call.caller, call.body);
    if (!found) co_return found.error();
    co_return SwarmAnswer{200, *std::move(found)};
  }
  if (call.path == backup_path) co_return co_await backups_.serve(std::move(call));
  if (call.kind == "services") co_return co_await writer_.serve(std::move(call));
  if (call.kind != "swarm") co_return no_such_page();
  if (call.is("POST", false, "init")) {
    if (member_at(call.body, {"AutoLockManagers"}) == true)
      co_return swarm_refusal(501, "a herd cannot be locked");
    co_return co_await init();
  }
  if (call.is("POST", false, "leave"))
    co_return co_await leave(engine_api::query_flag(call.query, "force"));
  if (!call.is("GET", false))
    co_return swarm_refusal(
        501, "a herd has no managers, certificates or tokens of a swarm to configure");
  json view = swarm_view();
  // The docker command prints a token as a part of its advice.
  view["JoinTokens"] = {{"Worker", "NONE-use-dockherd-host-add"},
                        {"Manager", "NONE-use-dockherd-host-add"}};
  co_return SwarmAnswer{200, std::move(view)};
}

Result<std::vector<engine_api::TaskLog>> SwarmApi::logs_for(
    const engine_api::SwarmRequest& request) {
  const SwarmCall call(request);
  if (auto allowed = check_role(call); !allowed) return allowed.error();
  return reader_.logs_for(call);
}

asio::awaitable<std::vector<engine_api::TaskLog>> SwarmApi::kept_logs_for(
    engine_api::SwarmRequest request) {
  SwarmCall call(std::move(request));
  if (!check_role(call)) co_return std::vector<engine_api::TaskLog>();
  co_return co_await reader_.kept_logs_for(std::move(call));
}

asio::awaitable<Result<engine_api::KeptLines>> SwarmApi::read_kept_log(engine_api::TaskLog log,
                                                                       engine_api::Query query,
                                                                       std::int64_t from) {
  return reader_.kept_logs().read(std::move(log.host), std::move(log.container),
                                  log_selection_in(query), from);
}

std::set<std::string> SwarmApi::networks_in_use() {
  std::set<std::string> networks;
  for (const auto& [name, entry] : book_.all()) networks.merge(networks_needed_by(*entry.service));
  return networks;
}

/// `docker stack rm` removes a stack's networks right after its services.
asio::awaitable<Result<void>> SwarmApi::release_network(std::string name) {
  const auto is_left_in = [&](const auto& each) {
    const Service& service = *each.second.service;
    return std::ranges::any_of(service.tasks, [&](const ServiceTask& task) {
      return task.gone == 0 && !herd_.nodes.named(task.host).empty() &&
             std::ranges::contains(networks_of(service.revision_of(task)), name);
    });
  };
  for (const TimePoint deadline = herd_.clock.now() + longest_wait_for_tasks;;) {
    for (const auto& [service, entry] : book_.all()) {
      if (networks_needed_by(*entry.service).contains(name))
        co_return Error(errc::bad_request,
                        "network " + name + " is in use by service " + entry.service->id);
    }
    if (herd_.clock.now() > deadline || std::ranges::none_of(book_.all(), is_left_in))
      co_return Result<void>();
    co_await herd_.clock.sleep_for(stopping_tasks_look);
  }
}

}  // namespace dockherd::agent
