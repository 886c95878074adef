#include "engine_api/system/system_calls.hpp"

#include <algorithm>

#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "base/text.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_codec.hpp"
#include "engine_api/herd/swarm_port.hpp"
#include "engine_api/system/merge_info.hpp"
#include "engine_api/system/merge_prune.hpp"
#include "engine_api/system/merge_version.hpp"
#include "engine_api/system/prune_containers.hpp"
#include "engine_api/system/prune_images.hpp"
#include "engine_api/system/prune_networks.hpp"
#include "engine_api/system/prune_volumes.hpp"
#include "engine_api/system/usage_by_type.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::chrono::seconds versions_fresh_for{2};
constexpr std::chrono::milliseconds first_answer_poll_interval{10};
constexpr std::size_t most_warnings = 16;  // About names that several containers have.
/// The member that an agent adds to its daemon's information, for other agents.
constexpr std::string_view reserved_key = "Dockherd";

/// True in the first moments after the agent's start, until the daemon has answered or failed to.
bool awaits_first_answer(const HerdNode& node) {
  return !node.daemon_up && node.daemon_error.empty();
}

HerdView herd_view(const ApiContext& context) {
  HerdView view;
  view.id = context.herd.self().view.id;
  view.name = context.herd.self().view.name;
  view.version = context.herd.version();
  return view;
}

/// Warnings, which docker info prints last. Operators must not see the names of others' containers,
/// so they get only the number.
std::vector<std::string> collision_warnings(const HerdPort& herd, bool with_names) {
  std::vector<std::string> warnings;
  const auto collisions =
      with_names ? herd.name_collisions(most_warnings) : std::vector<NameCollision>();
  for (const NameCollision& collision : collisions) {
    std::vector<std::string> containers;
    containers.reserve(collision.containers.size());
    for (const NameCollision::Container& each : collision.containers) {
      containers.push_back(each.node.name + "/" + collision.name);
    }
    warnings.push_back("WARNING: several containers have the name " + collision.name + ": " +
                       join(containers) + (collision.more ? " and more" : ""));
  }
  if (const auto more = herd.name_collision_count() - collisions.size(); more > 0) {
    warnings.push_back("WARNING: " + std::to_string(more) + (collisions.empty() ? "" : " more") +
                       " names are each used by several containers");
  }
  return warnings;
}

std::string with_reservations(const std::string& info, const Resources& reserved) {
  auto object = ObjectText::sliced(info);
  if (!object) return info;
  object->set(reserved_key, "{\"NanoCpus\":" + std::to_string(reserved.nano_cpus) +
                                ",\"MemoryBytes\":" + std::to_string(reserved.memory_bytes) + "}");
  return object->text();
}

Resources reservations_in(const std::string& info) {
  Resources reserved;
  const auto ours = ObjectText::sliced(slice_at(info, {reserved_key}));
  if (!ours) return reserved;
  reserved.nano_cpus = integer_of(ours->find("NanoCpus")).value_or(0);
  reserved.memory_bytes = integer_of(ours->find("MemoryBytes")).value_or(0);
  return reserved;
}

/// True from Docker 23.0 on. Before, it depended on each daemon's configuration.
bool has_buildkit_by_default(const HerdPort& herd) {
  const std::vector<HerdNode> nodes = herd.nodes();
  return std::ranges::any_of(nodes, [](const HerdNode& node) {
    const auto api = docker_client::ApiVersion::parse(node.api_version);
    return node.is_after_0_1 && api && *api >= docker_client::ApiVersion{1, 42};
  });
}

/// Offers no API version that this program refuses: daemons may be newer than it knows.
void cap_api_version(std::string& body, const std::string& newest) {
  auto object = ObjectText::sliced(body);
  if (!object || object->find("ApiVersion").empty()) return;
  object->set("ApiVersion", quote_json(newest));
  body = object->text() + "\n";
}

}  // namespace

asio::awaitable<void> SystemCalls::ping(ApiRequest& request) {
  // Clients keep the API version that they read here, and it depends on the daemon's.
  const TimePoint deadline = context_.task_deadline();
  while (awaits_first_answer(context_.herd.self()) && context_.clock.now() < deadline)
    co_await context_.clock.sleep_for(first_answer_poll_interval);
  http::HeaderList headers = own_headers(context_.herd, "text/plain; charset=utf-8");
  // Docker commands before 23.0 read here which builder is the default.
  if (has_buildkit_by_default(context_.herd)) headers.emplace_back("Builder-Version", "2");
  headers.emplace_back("Swarm", context_.is_swarm() ? "active/manager" : "inactive");
  headers.emplace_back("Cache-Control", "no-cache, no-store, must-revalidate");
  headers.emplace_back("Pragma", "no-cache");
  const bool head = request.exchange.method() == "HEAD";
  co_await request.exchange.respond(200, std::move(headers), head ? "" : "OK");
}

asio::awaitable<void> SystemCalls::version(ApiRequest& request) {
  const TimePoint now = context_.clock.now();
  const std::size_t nodes = context_.herd.nodes().size();
  if (versions_.empty() || now - versions_at_ > versions_fresh_for || versions_of_ != nodes) {
    NodeCall call("GET", "/version");
    versions_ = co_await call_all(context_, std::move(call), context_.task_deadline());
    versions_at_ = now;
    versions_of_ = nodes;
  }
  const HerdView view = herd_view(context_);
  Merged merged = merge_version(versions_, view);
  if (merged.status >= 400) {
    const std::string engine = context_.herd.self().docker_version;
    merged.status = 200;
    merged.body = version_without_daemons(view, engine, context_.herd.api_version());
  }
  cap_api_version(merged.body, context_.herd.api_version());
  co_await answer_merged(context_, request.exchange, std::move(merged));
}

asio::awaitable<void> SystemCalls::info(ApiRequest& request) {
  const std::vector<HerdNode> nodes = context_.herd.nodes();
  NodeCall call("GET", request.target("/info", {}));
  const auto answers =
      co_await call_nodes(context_, nodes, std::move(call), context_.task_deadline());
  std::vector<NodeInfo> infos;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    NodeInfo info;
    info.node = nodes[i].view;
    if (answers[i].status == 200) {
      info.status = NodeInfo::Status::healthy;
      info.info = answers[i].body;
      info.reserved = nodes[i].self ? context_.herd.reserved() : reservations_in(answers[i].body);
    } else {
      info.status = nodes[i].daemon_up || !nodes[i].api_version.empty()
                        ? NodeInfo::Status::unhealthy
                        : NodeInfo::Status::pending;
      info.error = docker_client::error_message(answers[i].body);
    }
    infos.push_back(std::move(info));
  }
  for (LostHost& lost : context_.herd.lost_hosts()) {
    // It may have been lost while it was being asked.
    std::erase_if(infos, [&lost](const NodeInfo& each) { return each.node.name == lost.name; });
    NodeInfo info;
    info.node.name = std::move(lost.name);
    info.status = NodeInfo::Status::unhealthy;
    info.error = "lost: " + lost.reason;
    infos.push_back(std::move(info));
  }
  std::ranges::stable_sort(
      infos, [](const NodeInfo& a, const NodeInfo& b) { return a.node.name < b.node.name; });
  HerdView view = herd_view(context_);
  const trust::Principal& caller = request.exchange.caller().principal;
  view.warnings = collision_warnings(context_.herd, caller.role != trust::Role::operator_);
  if (context_.is_swarm()) view.swarm = dump_json(context_.swarm->info());
  co_await answer_merged(context_, request.exchange, merge_info(infos, view));
}

asio::awaitable<void> SystemCalls::disk_usage(ApiRequest& request) {
  const bool by_type = request.speaks({1, 52});
  NodeCall call("GET", by_type ? "/system/df?" + format_query(request.query)
                               : request.target("/system/df", request.query));
  const auto answers =
      co_await call_all(context_, std::move(call), context_.clock.now() + longest_walk);
  std::vector<NodeView> views;
  for (HerdNode& node : context_.herd.nodes()) views.push_back(std::move(node.view));
  Merged merged = merge_disk_usages(answers, views, context_.settings.names);
  if (merged.status == 200 && !request.only_of.empty()) {
    merged.body = disk_usage_of(merged.body, request.only_of);
  }
  if (merged.status == 200 && by_type)
    merged.body = with_usage_by_type(merged.body, query_flag(request.query, "verbose"));
  co_await answer_merged(context_, request.exchange, std::move(merged));
}

asio::awaitable<void> SystemCalls::prune(ApiRequest& request) {
  const TimePoint deadline = context_.clock.now() + longest_walk;
  if (request.route.path == "/networks/prune") {
    Merged pruned = co_await prune_networks(context_, request, deadline);
    co_return co_await answer_merged(context_, request.exchange, std::move(pruned));
  }
  if (request.route.path == "/volumes/prune") {
    Merged pruned = co_await prune_volumes(context_, request, deadline);
    co_return co_await answer_merged(context_, request.exchange, std::move(pruned));
  }
  std::optional<Merged> pruned;
  if (request.route.path == "/containers/prune")
    pruned = co_await prune_containers_carefully(context_, request, deadline);
  if (request.route.path == "/images/prune")
    pruned = co_await prune_images(context_, request, deadline);
  if (pruned) co_return co_await answer_merged(context_, request.exchange, *std::move(pruned));
  NodeCall call("POST", request.target(request.route.path, request.query));
  const std::vector<HerdNode> nodes = context_.herd.nodes();
  const auto answers = co_await call_nodes(context_, nodes, std::move(call), deadline);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i].self && answers[i].status == 200) note_pruned(answers[i].body);
  }
  co_await answer_merged(context_, request.exchange, merge_prunes(answers));
}

void SystemCalls::note_pruned(const std::string& body) {
  const auto object = ObjectText::sliced(body);
  if (!object) return;
  const auto ids = elements_of(object->find("ContainersDeleted"));
  if (!ids) return;
  for (const std::string_view element : *ids) {
    const auto id = string_of(element);
    if (id) context_.herd.changed(*id, ContainerChange::removed);
  }
}

asio::awaitable<Result<http::WholeResponse>> SystemCalls::own_call(ApiRequest& request,
                                                                   Duration longest) {
  NodeCall call(std::string(request.exchange.method()), std::string(request.exchange.target()));
  return call_node(context_, context_.herd.self(), std::move(call), context_.clock.now() + longest);
}

asio::awaitable<void> SystemCalls::info_here(ApiRequest& request) {
  auto response = co_await own_call(request, context_.settings.task_timeout);
  if (!response) co_return co_await answer_error(context_, request.exchange, response.error());
  std::string body = std::move(response->body);
  if (response->status == 200) body = with_reservations(body, context_.herd.reserved());
  co_await answer_json(context_, request.exchange, response->status, std::move(body));
}

asio::awaitable<void> SystemCalls::prune_here(ApiRequest& request) {
  auto response = co_await own_call(request, longest_walk);
  if (!response) co_return co_await answer_error(context_, request.exchange, response.error());
  if (response->status == 200) note_pruned(response->body);
  co_await answer_json(context_, request.exchange, response->status, std::move(response->body));
}

}  // namespace dockherd::engine_api
