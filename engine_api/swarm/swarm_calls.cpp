#include "engine_api/swarm/swarm_calls.hpp"

#include "base/large_json.hpp"
#include "base/swarm_paths.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/json_body.hpp"
#include "engine_api/swarm/service_logs.hpp"

namespace dockherd::engine_api {

namespace {

/// A release has all secrets and configs of its project.
constexpr std::size_t max_release_bytes = 16u << 20;

/// Begins with the words of a daemon that is in no swarm: clients and SDKs expect them.
std::string without_swarm(const DockerRoute& route) {
  if (route.path == "/swarm/leave") return "This node is not part of a swarm";
  return "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to "
         "connect this node to swarm and try again. (dockherd needs only \"docker swarm init\", "
         "once for the whole herd)";
}

}  // namespace

asio::awaitable<void> serve_swarm(ApiContext& context, ApiRequest& request) {
  http_api::Exchange& exchange = request.exchange;
  const DockerRoute& route = request.route;
  if (route.path == "/swarm/join")
    co_return co_await answer_error(
        context, exchange, 501,
        "every host of a herd is a node of its swarm: add one with \"dockherd host add\"");
  if (context.swarm != nullptr) co_await context.swarm->wait_until_known();
  const bool is_of_swarm = route.path.starts_with("/swarm") ||
                           (route.path.starts_with("/nodes") && exchange.method() != "GET");
  const bool is_of_project = route.path.starts_with("/projects/");
  const bool needs_no_swarm = is_of_project || route.path == "/swarm/init" ||
                              route.path == backup_path || route.path == compose_plan_path ||
                              route.path == compose_deploy_path || route.path == lookup_path ||
                              (!is_of_swarm && !exchange.header(services_header).empty());
  if (!context.is_swarm() && (context.swarm == nullptr || !needs_no_swarm))
    co_return co_await answer_error(context, exchange, 503, without_swarm(route));

  SwarmRequest asked{std::string(exchange.method()), route.path, request.query};
  asked.caller = exchange.caller().principal;
  asked.registry_auth = exchange.header("X-Registry-Auth");
  if (asked.method == "GET" && route.name.ends_with("/logs"))
    co_return co_await serve_service_logs(context, request, std::move(asked));
  if (asked.method == "POST" && is_of_project) {
    const auto text = co_await exchange.read_body(max_release_bytes);
    if (!text) co_return co_await answer_error(context, exchange, text.error());
    auto body = parse_large_json(text->empty() ? "{}" : *text, max_release_bytes);
    if (!body) co_return co_await answer_error(context, exchange, body.error());
    asked.body = *std::move(body);
  } else if (asked.method == "POST" && route.path != "/swarm/leave") {
    auto body = co_await read_json_body(context, request);
    if (!body) co_return;
    if (auto parsed = parse_json(body->text); !parsed && !body->text.empty())
      co_return co_await answer_error(context, exchange, parsed.error());
    asked.body = std::move(body->value);
  }
  const auto answer = co_await context.swarm->call(std::move(asked));
  if (!answer) co_return co_await answer_error(context, exchange, answer.error());
  if (answer->body.is_null()) co_return co_await answer_empty(context, exchange, answer->status);
  co_await answer_json(context, exchange, answer->status, dump_json(answer->body) + "\n");
}

}  // namespace dockherd::engine_api
