#include "engine_api/system/prune_networks.hpp"

#include <memory>

#include "base/limits.hpp"
#include "base/network_names.hpp"
#include "base/parallel.hpp"
#include "base/text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/create_on_all_hosts.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "engine_api/herd/swarm_port.hpp"
#include "engine_api/system/careful_prune.hpp"

namespace dockherd::engine_api {

namespace {

std::optional<std::vector<PruneCandidate>> networks_in(const HostAnswer& answer) {
  const auto list = parse_json(answer.body);
  if (answer.status != 200 || !list || !(list->is_array() || list->is_null())) return std::nullopt;
  std::vector<PruneCandidate> networks;
  for (const json& element : *list) {
    auto network = read_candidate(element);
    if (!network || is_predefined_network(network->name)) continue;
    const json* containers = find_member(element, "Containers");
    // What cannot be seen counts as in use.
    network->used = containers == nullptr || !containers->empty();
    const json* from = find_member(element, "ConfigFrom");
    if (from != nullptr) network->needs = find_text(*from, "Network");
    networks.push_back(std::move(*network));
  }
  return networks;
}

/// A host's networks with their containers. From API 1.28 on only inspections have those, and new
/// daemons take no older version.
asio::awaitable<HostAnswer> inspected_networks(ApiContext& context, HerdNode node,
                                               TimePoint deadline) {
  NodeCall call("GET", "/networks");
  HostAnswer answer = co_await call_host(context, node, std::move(call), deadline);
  const auto list = parse_json(answer.body);
  if (answer.status != 200 || !list || !list->is_array()) co_return answer;
  std::vector<std::string> inspections;
  for (const json& network : *list) {
    const json* id = find_member(network, "Id");
    if (id == nullptr || !id->is_string() || is_predefined_network(find_text(network, "Name")))
      continue;
    NodeCall look("GET", "/networks/" + docker_client::url_encode(id->get<std::string>()));
    HostAnswer inspection = co_await call_host(context, node, std::move(look), deadline);
    if (inspection.status == 404) continue;  // Gone meanwhile.
    if (inspection.status != 200) co_return inspection;
    inspections.push_back(std::move(inspection.body));
  }
  answer.body = "[" + join(inspections) + "]";
  co_return answer;
}

}  // namespace

asio::awaitable<Merged> prune_networks(ApiContext& context, ApiRequest& request,
                                       TimePoint deadline) {
  const std::vector<HerdNode> nodes = context.herd.nodes();
  const auto hosts = std::make_shared<std::vector<PrunedHost>>(nodes.begin(), nodes.end());
  IndexedTask each = [&context, hosts, listed_by = change_deadline(context)](
                         std::size_t index) -> asio::awaitable<void> {
    const HostAnswer answer = co_await inspected_networks(context, (*hosts)[index].node, listed_by);
    (*hosts)[index].candidates = networks_in(answer);
  };
  co_await for_each_index(context.tasks, "networks in use", nodes.size(), limits::hosts_at_once,
                          std::move(each));
  const auto of_services =
      context.swarm == nullptr ? std::set<std::string>() : context.swarm->networks_in_use();
  for (PrunedHost& host : *hosts) {
    if (!host.candidates) continue;
    for (PruneCandidate& network : *host.candidates)
      network.is_spared = of_services.contains(network.name);
  }
  co_return co_await prune_carefully(context, request, std::move(*hosts), "NetworksDeleted",
                                     json::object(), deadline);
}

}  // namespace dockherd::engine_api
