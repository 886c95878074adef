#include "engine_api/system/prune_containers.hpp"

#include <algorithm>

#include "base/event_time.hpp"
#include "base/json_path.hpp"
#include "base/move_names.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/containers/container_view.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/system/careful_prune.hpp"

namespace dockherd::engine_api {

namespace {

std::vector<PruneCandidate> stopped_containers_in(const HostAnswer& answer,
                                                  std::string_view move_records) {
  std::vector<PruneCandidate> stopped;
  const auto list = parse_json(answer.body);
  if (answer.status != 200 || !list || !list->is_array()) return stopped;
  for (const json& entry : *list) {
    const json& mounts = member_at(entry, {"Mounts"});
    const bool has_volumes = std::ranges::any_of(
        mounts, [](const json& mount) { return find_text(mount, "Type") == "volume"; });
    const Standing standing = standing_of(entry);
    PruneCandidate& container = stopped.emplace_back();
    container.name = find_text(entry, "Id");
    if (member_at(entry, {"Labels"}).is_object()) container.labels = member_at(entry, {"Labels"});
    container.created = static_cast<std::int64_t>(amount_at(entry, {"Created"}) * nanos_per_second);
    container.bytes = static_cast<std::int64_t>(amount_at(entry, {"SizeRw"}));
    container.is_spared = standing == Standing::in_a_move ||
                          move_records.find(container.name) != move_records.npos ||
                          (standing == Standing::superseded && has_volumes);
  }
  return stopped;
}

}  // namespace

asio::awaitable<std::optional<Merged>> prune_containers_carefully(ApiContext& context,
                                                                  ApiRequest& request,
                                                                  TimePoint deadline) {
  const std::string stopped =
      "/containers/json?all=1&filters=" +
      docker_client::url_encode(R"({"status":["created","exited","dead"]})");
  const std::vector<HerdNode> nodes = context.herd.nodes();
  NodeCall list("GET", stopped);
  const auto answers =
      co_await call_nodes(context, nodes, std::move(list), context.task_deadline());
  // A container that is stopped for its move has its own name yet. The move's record has its id.
  NodeCall moves("GET", "/volumes?filters=" + docker_client::url_encode(dump_json(
                                                  json{{"label", json::array({move_label})}})));
  const auto records = co_await call_nodes(context, nodes, moves, context.task_deadline());
  std::vector<PrunedHost> hosts;
  bool spares = false;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    PrunedHost& host = hosts.emplace_back(nodes[i]);
    host.candidates = stopped_containers_in(answers[i], records[i].body);
    // A daemon that has not answered may only be slow, and is asked again, too.
    if (!nodes[i].daemon_up || (answers[i].status == 200 && records[i].status == 200 &&
                                std::ranges::none_of(*host.candidates, &PruneCandidate::is_spared)))
      continue;
    NodeCall with_sizes("GET", stopped + "&size=1");
    const HostAnswer again = co_await call_host(context, nodes[i], std::move(with_sizes), deadline);
    HostAnswer moving = records[i];
    if (moving.status != 200) moving = co_await call_host(context, nodes[i], moves, deadline);
    host.daemon_may_prune = again.status == 200 && moving.status == 200;
    host.candidates = host.daemon_may_prune ? stopped_containers_in(again, moving.body)
                                            : std::vector<PruneCandidate>();
    spares = spares || !host.daemon_may_prune ||
             std::ranges::any_of(*host.candidates, &PruneCandidate::is_spared);
  }
  if (!spares) co_return std::nullopt;
  json space{{"SpaceReclaimed", 0}};
  co_return co_await prune_carefully(context, request, std::move(hosts), "ContainersDeleted",
                                     std::move(space), deadline);
}

}  // namespace dockherd::engine_api
