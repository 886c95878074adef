#include "engine_api/networks/network_adapter.hpp"

#include "base/json_path.hpp"
#include "engine_api/herd/swarm_port.hpp"
#include "engine_api/networks/herd_networks.hpp"
#include "engine_api/networks/overlay_networks.hpp"
#include "trust/users.hpp"

namespace dockherd::engine_api {

namespace {

asio::awaitable<Result<void>> adapt_overlay(ApiContext& context, json& body) {
  if (member_at(body, {"Ingress"}) == true)
    co_return Error(
        errc::bad_request,
        "a herd has no ingress network to configure: every host serves published ports");
  if (const std::string name = config_network_of(body); !name.empty()) {
    const NetworkSearch search = co_await find_network(context, name, Query());
    const auto found = std::ranges::find(search.answers, 200, &HostAnswer::status);
    const json settings = found == search.answers.end() ? json() : json_or_null(found->body);
    if (member_at(settings, {"ConfigOnly"}) != true)
      co_return Error(errc::not_found, "there is no configuration network " + name);
    body = with_settings_of(settings, std::move(body));
  }
  if (asks_for_encryption(body) && !context.swarm->encrypts_networks())
    co_return Error(errc::bad_request,
                    "networks are encrypted in a herd with a key, and this one has none");
  body = overlay_as_bridge(std::move(body));
  co_return Result<void>();
}

}  // namespace

asio::awaitable<Result<void>> adapt_for_daemons(ApiContext& context, JsonBody& create) {
  json body = create.value;
  if (context.is_swarm() && asks_for_overlay(body)) {
    if (auto adapted = co_await adapt_overlay(context, body); !adapted) co_return adapted;
  } else if (context.is_swarm() && find_text(body, "Scope") == "swarm") {
    body = swarm_scope_as_local(std::move(body));
  }
  // Docker refuses labels on such a network. It inherits those of its configuration.
  if (!config_network_of(body).empty())
    made_object(body, "Labels").erase(std::string(trust::owner_label));
  if (body != create.value) create.text = dump_json(body);
  create.value = std::move(body);
  co_return Result<void>();
}

}  // namespace dockherd::engine_api
