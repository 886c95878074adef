#include "engine_api/containers/create_calls.hpp"

#include <algorithm>
#include <boost/beast/core/string.hpp>

#include "base/event_time.hpp"
#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "base/object_text.hpp"
#include "base/text.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_codec.hpp"
#include "engine_api/herd/docker_error.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/host_scope.hpp"
#include "engine_api/herd/needed_version.hpp"
#include "engine_api/herd/network_id.hpp"
#include "engine_api/images/architecture.hpp"
#include "engine_api/images/missing_image.hpp"
#include "engine_api/networks/asked.hpp"
#include "engine_api/networks/herd_networks.hpp"
#include "placement/volume_home.hpp"
#include "trust/create_policy.hpp"
#include "trust/ownership.hpp"

namespace dockherd::engine_api {

namespace {

/// Compares as dockerd does: parameters after a ";" do not matter.
bool is_json_type(std::string_view content_type) {
  const std::string_view type = content_type.substr(0, content_type.find(';'));
  return boost::beast::iequals({type.data(), type.size()}, "application/json");
}

/// Replaces the herd's id of a network by the network's name: no daemon knows the herd's ids.
void rename_network(json& body, const std::string& id, const std::string& name) {
  if (json* host_config = find_member(body, "HostConfig"); host_config != nullptr) {
    json* mode = find_member(*host_config, "NetworkMode");
    if (mode != nullptr && *mode == id) *mode = name;
  }
  json* endpoints = endpoints_of(body);
  if (endpoints == nullptr || !endpoints->contains(id)) return;
  (*endpoints)[name] = (*endpoints)[id];
  endpoints->erase(id);
}

/// How long the daemons may take to say where a name was last. Without an answer the container may
/// go anywhere.
constexpr std::chrono::seconds longest_memory{1};

/// Other hosts would run the image by emulation, if at all.
void prefer_platform(CreateOrder& order, const std::vector<HerdNode>& nodes) {
  const std::string architecture = architecture_in_platform(order.platform);
  std::vector<std::string> native;
  for (const HerdNode& node : nodes) {
    if (image_architecture(node.facts.architecture) == architecture &&
        std::ranges::contains(order.eligible, node.view.id))
      native.push_back(node.view.id);
  }
  if (architecture.empty() || native.empty() || native.size() == order.eligible.size()) return;
  std::erase_if(order.preferred,
                [&native](const std::string& id) { return !std::ranges::contains(native, id); });
  if (!order.preferred.empty()) return;
  order.preferred = std::move(native);
  order.preference = "its platform is " + order.platform;
}

CreateAnswer refused(const Error& error) {
  const int otherwise = error.code == errc::bad_request ? 400 : 503;
  return {error.docker_status > 0 ? error.docker_status : otherwise, docker_message(error.message)};
}

}  // namespace

asio::awaitable<void> CreateCalls::serve(ApiRequest& request) {
  auto text = co_await request.exchange.read_body(limits::json_bytes);
  if (!text) co_return co_await answer_error(context_, request.exchange, text.error());
  auto body = parse_json(*text);
  const bool empty = text->find_first_not_of(" \t\r\n") == std::string::npos;
  if (empty || !is_json_type(request.exchange.header("Content-Type")) ||
      (body && !body->is_object())) {
    if (!request.restricted) {
      co_await let_daemon_refuse(request, std::move(*text));
      co_return;
    }
    body = Error(errc::bad_request,
                 "a create needs a JSON object as its body, with the type application/json");
  }
  if (!body) co_return co_await answer_error(context_, request.exchange, body.error());
  request.exchange.set_subject(query_value(request.query, "name").value_or(""), "");
  if (const auto checked = check(request, *body); !checked) {
    co_return co_await answer_error(context_, request.exchange, checked.error());
  }
  co_await context_.turns.next();  // Reading the rules compiles regular expressions.
  auto rules = placement::read_create_rules(*body);
  if (!rules) co_return co_await answer_error(context_, request.exchange, rules.error());
  CreateAnswer answer = co_await place(request, std::move(*body), std::move(*rules));
  if (!answer.id.empty()) request.exchange.set_subject(answer.id, answer.host);
  co_await answer_json(context_, request.exchange, answer.status, std::move(answer.body));
}

/// Checks whether an operator may have the container, by this host's users file, and labels it with
/// its owner. The host that creates it checks again, by its own users file.
Result<void> CreateCalls::check(const ApiRequest& request, json& body) const {
  const trust::Principal& caller = request.exchange.caller().principal;
  if (request.restricted) {
    const trust::User* user =
        context_.users == nullptr ? nullptr : context_.users->find(caller.name);
    const auto checked =
        trust::check_create(body, user == nullptr ? trust::Allowance() : user->allow);
    if (!checked) return checked.error();
  }
  return trust::claim_for(caller, body);
}

/// For a body that every daemon refuses: this host's daemon says so in Docker's words.
asio::awaitable<void> CreateCalls::let_daemon_refuse(ApiRequest& request, std::string body) {
  NodeCall call("POST", std::string(request.exchange.target()));
  call.body = std::move(body);
  call.content_type = request.exchange.header("Content-Type");
  auto response =
      co_await call_node(context_, context_.herd.self(), std::move(call), context_.task_deadline());
  if (!response) co_return co_await answer_error(context_, request.exchange, response.error());
  co_await answer_json(context_, request.exchange, response->status, std::move(response->body));
}

asio::awaitable<CreateAnswer> CreateCalls::place(ApiRequest& request, json body,
                                                 placement::CreateRules rules) {
  CreateOrder order;
  order.name = query_value(request.query, "name").value_or("");
  if (order.name.starts_with('/')) order.name.erase(0, 1);
  order.platform = query_value(request.query, "platform").value_or("");
  if (docker_client::ApiVersion::parse(request.route.version)) {
    order.api_version = request.route.version;
  }
  const std::string replaced = placement::replaced_container(body, order.name);
  if (!replaced.empty()) rules.soft_dependencies.push_back(replaced);
  const auto once = co_await begin_once(request, body, order);
  if (!once) co_return refused(once.error());
  if (once->answer) co_return *once->answer;
  // An earlier try may have been sent to a host. That host itself makes sure that there is only one
  // container, so the name is not claimed again.
  std::string claimed;
  if (!once->given_before) claimed = order.name;
  const auto ticket = co_await context_.herd.claim_name(std::move(claimed));
  if (!ticket) {
    const int status = ticket.error().docker_status > 0 ? ticket.error().docker_status : 503;
    // Only callers who may see everything are told which container has the name.
    const std::string message = request.restricted && status == 409
                                    ? "Conflict. The container name \"/" + order.name +
                                          "\" is already in use. You have to use another name."
                                    : ticket.error().message;
    co_return CreateAnswer(status, docker_message(message));
  }
  if (const auto scoped = take_network_scopes(body, rules); !scoped)
    co_return refused(scoped.error());
  co_await name_networks(body, rules);
  co_await name_endpoints(body);
  auto choice = co_await hosts_.find(rules, body, request.only_of);
  if (!choice) co_return refused(choice.error());
  order.eligible = std::move(choice->eligible);
  order.preferred = std::move(choice->preferred);
  order.preference = std::move(choice->preference);
  for (const auto& refusal : choice->refusals) {
    order.reasons.push_back(refusal.host + ": " + refusal.reason);
  }
  if (!rules.has_own_rules()) {
    const std::string former = co_await former_host(order.name);
    for (const placement::HostFacts& host : choice->facts) {
      const bool is_as_good =
          order.preferred.empty() || std::ranges::contains(order.preferred, host.id);
      if (host.name == former && is_as_good && std::ranges::contains(order.eligible, host.id)) {
        const bool decides = order.preferred.size() != 1 && order.eligible.size() > 1;
        if (decides) order.preference = "where the last container of its name was";
        order.preferred.assign(1, host.id);
      }
    }
  }
  prefer_platform(order, context_.herd.nodes());
  order.body = std::move(body);
  order.caller = request.exchange.caller().principal;
  CreateAnswer answer = co_await create_with_image(std::move(order));
  if (answer.status == 201 && *ticket) (*ticket)->used();
  if (answer.status == 201) {
    const auto warnings = co_await hosts_.settle(*choice, answer.host);
    answer.body = docker_client::with_warnings(std::move(answer.body), warnings);
  }
  co_return answer;
}

/// When all hosts that fit lack the image, another host may have it. Else the client pulls it.
asio::awaitable<CreateAnswer> CreateCalls::create_with_image(CreateOrder order) {
  CreateAnswer answer = co_await context_.herd.create(order);
  const bool all_were_asked = order.eligible.size() == context_.herd.nodes().size();
  if (answer.status != 404 || all_were_asked) co_return answer;
  const SoughtImage sought = co_await seek_image(context_, find_text(order.body, "Image"));
  if (!sought.is_in_herd) co_return answer;
  co_return co_await context_.herd.create(std::move(order));
}

/// Looks for earlier tries of the request. Without an idempotency key there are none.
asio::awaitable<Result<RepeatedCreate>> CreateCalls::begin_once(ApiRequest& request,
                                                                const json& body,
                                                                CreateOrder& order) {
  const http_api::Caller& caller = request.exchange.caller();
  if (caller.idempotency_key.empty()) co_return RepeatedCreate();
  std::string asked = order.name + "\n" + order.platform + "\n" + dump_json(body);
  auto once =
      co_await context_.herd.begin_once(caller.idempotency_key, std::move(asked), caller.principal);
  if (once) order.use = once->use;
  co_return once;
}

/// The host of the last container of that name. A name is mostly used again for an update, and the
/// container's directories are on that host. If this agent has started too recently to know it, the
/// daemons are asked, which remember their latest events.
asio::awaitable<std::string> CreateCalls::former_host(std::string name) {
  if (name.empty()) co_return std::string();
  if (auto known = context_.herd.former_host(name)) co_return *std::move(known);
  const json filters{{"type", json::array({"container"})},
                     {"event", json::array({"destroy"})},
                     {"container", json::array({name})}};
  const Query query{{"since", "1"},
                    {"until", event_time_text(context_.wall_nano())},
                    {"filters", dump_json(filters)}};
  NodeCall call("GET", "/events?" + format_query(query));
  const auto answers =
      co_await call_all(context_, std::move(call), context_.clock.now() + longest_memory);
  std::string host;
  std::int64_t latest = 0;
  for (const HostAnswer& answer : answers) {
    std::string_view rest = answer.body;
    if (answer.status != 200) rest = {};
    while (!rest.empty()) {
      const std::string_view line = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(std::min(rest.size(), line.size() + 1));
      const auto event = docker_client::decode_event(line);
      // The filter also matches other names that begin in the same way.
      if (!event || event->name != name || event->time_nano <= latest) continue;
      latest = event->time_nano;
      host = answer.hostname;
    }
  }
  co_return host;
}

/// Clients that recreate a container (watchtower) send back what its inspection says of its
/// networks. The herd's ids are removed from that, because the name of each endpoint says the same.
asio::awaitable<void> CreateCalls::name_endpoints(json& body) {
  json* endpoints = endpoints_of(body);
  if (endpoints == nullptr) co_return;
  for (auto& [name, endpoint] : endpoints->items()) {
    json* id = endpoint.is_object() ? find_member(endpoint, "NetworkID") : nullptr;
    if (id == nullptr || !id->is_string() || id->get<std::string>().empty()) continue;
    if (*id != herd_network_id(name)) {
      const NetworkSearch search = co_await find_network(context_, id->get<std::string>(), Query());
      if (search.name != name) continue;  // The daemon refuses it.
    }
    *id = "";
  }
}

/// "h1/shop" is the network shop of that host, so the container goes there.
Result<void> CreateCalls::take_network_scopes(json& body, placement::CreateRules& rules) const {
  for (std::string& network : rules.networks) {
    const auto scope = host_scope(context_, network);
    if (!scope) continue;
    auto rule = placement::RuleExpression::parse("node==" + scope->node.view.name);
    if (!rule) return rule.error();
    rules.constraints.push_back(*std::move(rule));
    rename_network(body, network, scope->name);
    network = scope->name;
  }
  return {};
}

asio::awaitable<void> CreateCalls::name_networks(json& body, placement::CreateRules& rules) {
  for (std::string& network : rules.networks) {
    if (network.size() < shortest_network_id || !looks_like_network_id(network)) continue;
    const NetworkSearch search = co_await find_network(context_, network, Query());
    if (search.name.empty()) continue;
    rename_network(body, network, search.name);
    network = search.name;
  }
}

}  // namespace dockherd::engine_api
