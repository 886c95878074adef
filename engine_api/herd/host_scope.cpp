#include "engine_api/herd/host_scope.hpp"

#include <algorithm>

#include "base/json_reader.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

namespace {

bool is_of_one_thing(Call call) {
  return call == Call::network_inspect || call == Call::network_remove ||
         call == Call::volume_inspect || call == Call::volume_remove;
}

}  // namespace

std::optional<HostScope> host_scope(const ApiContext& context, const std::string& reference) {
  const auto slash = reference.find('/');
  if (slash == reference.npos || slash == 0 || slash + 1 == reference.size()) return std::nullopt;
  std::vector<HerdNode> nodes = context.herd.nodes();
  const auto host = std::ranges::find_if(nodes, [&](const HerdNode& node) {
    return reference.compare(0, slash, node.view.name) == 0;
  });
  if (host == nodes.end()) return std::nullopt;
  return HostScope{std::move(*host), reference.substr(slash + 1)};
}

std::optional<HostScope> take_host_scope(const ApiContext& context, json& body) {
  auto scope = host_scope(context, find_text(body, "Name"));
  if (scope) *find_member(body, "Name") = scope->name;
  return scope;
}

asio::awaitable<bool> serve_at_host(ApiContext& context, ApiRequest& request) {
  // Callers who may touch only their own things use the herd's own calls, which check the owner.
  if (request.restricted || !is_of_one_thing(request.route.call)) co_return false;
  auto scope = host_scope(context, request.route.name);
  if (!scope) co_return false;
  const bool is_network = request.route.path.starts_with("/networks/");
  std::string target =
      request.target((is_network ? "/networks/" : "/volumes/") +
                         docker_client::url_encode(scope->name) + request.route.rest,
                     request.query);
  co_await relay_to(context, request.exchange, std::move(scope->node), std::move(target));
  co_return true;
}

}  // namespace dockherd::engine_api
