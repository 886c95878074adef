#include "engine_api/networks/network_calls.hpp"

#include <algorithm>

#include "base/network_names.hpp"
#include "base/object_text.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/create_on_all_hosts.hpp"
#include "engine_api/herd/docker_error.hpp"
#include "engine_api/herd/filtered_lists.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/host_failures.hpp"
#include "engine_api/herd/host_scope.hpp"
#include "engine_api/herd/list_query.hpp"
#include "engine_api/herd/needed_version.hpp"
#include "engine_api/herd/network_id.hpp"
#include "engine_api/herd/owner_lookup.hpp"
#include "engine_api/herd/swarm_port.hpp"
#include "engine_api/networks/local_connect.hpp"
#include "engine_api/networks/merge_networks.hpp"
#include "engine_api/networks/network_adapter.hpp"
#include "engine_api/networks/overlay_networks.hpp"
#include "engine_api/networks/subnet_checks.hpp"
#include "trust/call_policy.hpp"
#include "trust/ownership.hpp"
#include "trust/users.hpp"

namespace dockherd::engine_api {

namespace {

/// How many networks an operator may have. Every host has some thirty ranges of private addresses
/// for networks, and each network takes one.
constexpr std::size_t most_of_an_operator = 8;

/// False for networks that span hosts by themselves: one daemon creates these.
bool is_network_made_everywhere(const json& body) {
  const std::string scope = find_text(body, "Scope");
  return find_text(body, "Driver") != "overlay" && (scope.empty() || scope == "local");
}

Result<void> check_network_of_swarm(const json& body) {
  return trust::check_network(overlay_as_bridge(body));
}

/// Why a host cannot remove the network, in dockerd's words; nothing when no container uses it
/// there.
std::optional<std::string> in_use(const HostAnswer& inspection) {
  const auto network = ObjectText::sliced(inspection.body);
  const auto containers = network ? ObjectText::sliced(network->find("Containers")) : std::nullopt;
  if (!containers || containers->keys().empty()) return std::nullopt;
  return "error while removing network: network " + string_of(network->find("Name")).value_or("") +
         " id " + string_of(network->find("Id")).value_or("") + " has active endpoints";
}

/// Whether the network inspected has this very name or id.
bool is_exactly(const std::string& inspection, const std::string& reference) {
  const auto network = ObjectText::sliced(inspection);
  return network && (string_of(network->find("Name")) == reference ||
                     string_of(network->find("Id")) == reference);
}

/// Why the host cannot connect the endpoint as asked: its daemon would ignore a part of it.
std::optional<std::string> why_no_endpoint(const json& body, const HerdNode& host) {
  const json* endpoint = find_member(body, "EndpointConfig");
  if (endpoint == nullptr || !endpoint->is_object()) return std::nullopt;
  const json create{{"NetworkingConfig", {{"EndpointsConfig", {{"network", *endpoint}}}}}};
  const auto needed = needed_version(create);
  const auto spoken = docker_client::ApiVersion::parse(host.api_version);
  if (!needed || !spoken || *spoken >= needed->version) return std::nullopt;
  return host.view.name + ": " + needed->feature + " needs Docker API " + needed->version.text() +
         ", and its daemon speaks " + spoken->text();
}

/// Whether the network is `owner`'s or everybody's.
bool is_visible(const NetworkSearch& search, const std::string& owner) {
  return is_predefined_network(search.name) || is_owned(search.answers, owner);
}

/// The first host that has not said whether it has the network; null when all have. A 400 is an
/// error in the request.
const HostAnswer* silent_host(const std::vector<HostAnswer>& answers) {
  const auto silent = std::ranges::find_if(
      answers, [](const HostAnswer& answer) { return answer.status > 404 || answer.status == 0; });
  return silent == answers.end() ? nullptr : &*silent;
}

/// Puts the herd's id into the answer to a create.
void show_herd_id(HostAnswer& created, const std::string& name) {
  auto object = ObjectText::sliced(created.body);
  if (!object) return;
  object->set("Id", quote_json(herd_network_id(name)));
  created.body = object->text() + "\n";
}

/// Takes the filter `id` out of the query: no daemon knows the herd's ids.
std::vector<std::string> take_ids(Query& query) {
  for (auto& [key, value] : query) {
    if (key != "filters") continue;
    auto filters = read_filters(value);
    if (!filters) break;
    std::vector<std::string> ids = take_filter(*filters, "id");
    if (!ids.empty()) value = filters->empty() ? "" : dump_json(*filters);
    return ids;
  }
  return {};
}

/// Leaves only networks with one of these ids. As with dockerd, any part of an id matches.
std::string with_ids(const std::string& networks, const std::vector<std::string>& ids) {
  std::vector<std::string> shown;
  for (const std::string_view element : elements_in(networks)) {
    const auto network = ObjectText::sliced(element);
    const std::string_view id = network ? network->find("Id") : std::string_view();
    const bool wanted =
        std::ranges::any_of(ids, [id](const std::string& part) { return id.contains(part); });
    if (wanted) shown.emplace_back(element);
  }
  return array_text(shown) + "\n";
}

asio::awaitable<Result<void>> check_network_count(ApiContext& context, std::string owner) {
  const json filters{{"label", {std::string(trust::owner_label) + "=" + owner}}};
  NodeCall list("GET", "/networks?filters=" + docker_client::url_encode(dump_json(filters)));
  const auto answer =
      co_await call_node(context, context.herd.self(), std::move(list), context.task_deadline());
  const auto networks = answer ? elements_of(answer->body) : std::nullopt;
  if (!networks || networks->size() < most_of_an_operator) co_return Result<void>();
  co_return trust::forbidden("you have " + std::to_string(most_of_an_operator) +
                             " networks, as many as an operator may have: remove one first");
}

}  // namespace

asio::awaitable<Result<void>> check_new_network(ApiContext& context, trust::Principal caller,
                                                json body) {
  if (const auto why_not = why_no_subnet(body, context.herd.nodes()))
    co_return Error(errc::bad_request, *why_not);
  if (caller.is_admin()) co_return Result<void>();
  Result<void> may = trust::check_network(body);
  if (may) may = trust::claim_for(caller, body);
  if (may && context.users != nullptr)
    may = trust::may_take_name(*context.users, caller.name, find_text(body, "Name"));
  if (!may) co_return may;
  co_return co_await check_network_count(context, caller.name);
}

asio::awaitable<void> NetworkCalls::list(ApiRequest& request) {
  const std::vector<std::string> ids = take_ids(request.query);
  const json kinds = context_.is_swarm() ? take_kind_filters(request.query) : json();
  const auto answers = co_await filtered_lists(context_, request, "");
  Merged merged = merge_networks(answers);
  if (merged.status == 200 && !kinds.empty()) merged.body = with_kinds(merged.body, kinds);
  if (merged.status == 200 && !ids.empty()) merged.body = with_ids(merged.body, ids);
  if (merged.status == 200 && !request.only_of.empty()) {
    merged.body = only_owned(merged.body, request.only_of) + "\n";
  }
  co_await answer_merged(context_, request.exchange, std::move(merged));
}

asio::awaitable<void> NetworkCalls::inspect(ApiRequest& request) {
  // Services may join any network, so all are in the swarm's scope.
  if (context_.is_swarm()) std::erase(request.query, Query::value_type("scope", "swarm"));
  NetworkSearch search = co_await find_network(context_, request.route.name, request.query);
  if (!request.only_of.empty() && !is_visible(search, request.only_of))
    co_return co_await answer_no_network(request);
  if (request.speaks({1, 52})) {  // Only from this version on an inspection has its Status.
    NodeCall call("GET", request.target("/networks/" + docker_client::url_encode(search.reference),
                                        request.query));
    auto newer =
        co_await call_nodes(context_, search.nodes, std::move(call), context_.task_deadline());
    for (std::size_t i = 0; i < newer.size(); ++i) {
      if (search.answers[i].status == 200 && newer[i].status == 200)
        search.answers[i] = std::move(newer[i]);
    }
  }
  Merged merged = merge_network_inspections(search.answers);
  if (merged.status == 200 && !request.only_of.empty()) {
    const std::set<std::string> ids = co_await ids_of(context_, request.only_of);
    merged.body = with_containers(merged.body, ids);
  }
  co_await answer_merged(context_, request.exchange, std::move(merged));
}

asio::awaitable<void> NetworkCalls::answer_no_network(ApiRequest& request) {
  co_await answer_error(context_, request.exchange, 404,
                        "network " + request.route.name + " not found");
}

/// False when somebody else has a network of that name. On hosts that lack it a new one would be
/// the caller's, and the other owner would lose theirs.
asio::awaitable<bool> NetworkCalls::may_make(const ApiRequest& request, std::string network) {
  if (request.only_of.empty() || network.empty()) co_return true;
  const NetworkSearch search = co_await find_network(context_, std::move(network), Query());
  co_return search.holders().empty() || is_owned(search.answers, request.only_of);
}

asio::awaitable<void> NetworkCalls::create(ApiRequest& request) {
  const auto check = context_.is_swarm() ? check_network_of_swarm : trust::check_network;
  auto wanted = co_await read_new_thing(context_, request, check);
  if (!wanted) co_return;
  json& body = wanted->body.value;
  if (auto adapted = co_await adapt_for_daemons(context_, wanted->body); !adapted)
    co_return co_await answer_error(context_, request.exchange, adapted.error());
  const bool is_free = co_await may_make(request, find_text(body, "Name"));
  if (!is_free)
    co_return co_await answer_error(context_, request.exchange, 409,
                                    "a network of that name exists already and is not yours");
  if (!request.only_of.empty()) {
    if (auto counted = co_await check_network_count(context_, request.only_of); !counted)
      co_return co_await answer_error(context_, request.exchange, 403, counted.error().message);
  }
  NodeCall call("POST", request.target(request.route.path, request.query));
  call.body = wanted->body.text;
  if (!body.is_object() || !is_network_made_everywhere(body)) {
    HostAnswer answer = co_await call_host(context_, context_.herd.self(), std::move(call),
                                           change_deadline(context_));
    if (answer.status == 201) show_herd_id(answer, find_text(body, "Name"));
    co_return co_await answer_as(context_, request.exchange, std::move(answer));
  }
  if (const auto why_not = why_no_subnet(body, context_.herd.nodes()))
    co_return co_await answer_error(context_, request.exchange, 400, *why_not);
  co_await wait_for_starting_agents(context_);
  MakeOrder order(std::move(call));
  order.hosts = schedulable_hosts(context_);
  if (wanted->only) order.hosts.assign(1, wanted->only->node);
  if (order.hosts.empty())
    co_return co_await answer_error(
        context_, request.exchange, 503,
        "no host takes new networks: none is schedulable with a daemon that is "
        "up");
  if (give_ipv6_subnet(body, order.hosts)) order.call.body = dump_json(body);
  // A host that has joined later gets the network that the others have. The create is refused only
  // when every host has it.
  order.conflict_means_there = true;
  order.undo = [](const HerdNode&, const HostAnswer& made) -> std::optional<NodeCall> {
    const auto id = docker_client::created_id(made.body);
    if (!id) return std::nullopt;
    return NodeCall("DELETE", "/networks/" + docker_client::url_encode(*id));
  };
  const std::string name = find_text(body, "Name");
  const auto claim = co_await claim_network(context_, name);
  if (!claim) co_return co_await answer_error(context_, request.exchange, claim.error());
  HostAnswer answer = co_await create_network(context_, std::move(order), std::move(body));
  if (answer.status == 201) show_herd_id(answer, name);
  co_await answer_as(context_, request.exchange, std::move(answer));
}

asio::awaitable<void> NetworkCalls::remove(ApiRequest& request) {
  NetworkSearch search = co_await find_network(context_, request.route.name, Query());
  if (!request.only_of.empty() && !is_owned(search.answers, request.only_of))
    co_return co_await answer_no_network(request);
  if (context_.swarm != nullptr && !search.name.empty()) {
    if (auto released = co_await context_.swarm->release_network(search.name); !released)
      co_return co_await answer_error(context_, request.exchange, released.error());
    search = co_await find_network(context_, request.route.name, Query());
  }
  request.exchange.set_object_name(search.name);
  std::vector<HerdNode> holders = search.holders();
  const HostAnswer* silent = holders.empty() ? silent_host(search.answers) : nullptr;
  if (silent != nullptr)
    co_return co_await answer_error(context_, request.exchange, 503,
                                    silent->hostname + " did not answer and may have it");
  if (holders.empty())
    co_return co_await answer_merged(context_, request.exchange,
                                     merge_network_inspections(search.answers));
  if (!search.local) holders.resize(1);
  // The network is removed everywhere or, when a host needs it, nowhere. So all hosts are checked
  // first. A container may still join it after that: then the other hosts have removed theirs, and
  // the answer says so. When only one host has it, that daemon decides.
  for (std::size_t i = 0; holders.size() > 1 && i < search.nodes.size(); ++i) {
    if (search.answers[i].status != 200) continue;
    const auto refusal = in_use(search.answers[i]);
    if (!refusal) continue;
    co_return co_await answer_error(context_, request.exchange, 403,
                                    search.nodes[i].view.name + ": " + *refusal);
  }
  const std::string& reference = holders.size() > 1 ? search.name : search.reference;
  NodeCall call("DELETE", "/networks/" + docker_client::url_encode(reference));
  call.in_name_of = request.exchange.caller().principal;
  auto answers =
      co_await call_nodes(context_, std::move(holders), std::move(call), change_deadline(context_));
  HostAnswer removed = removal_answer(std::move(answers));
  if (removed.status != 204)
    co_return co_await answer_as(context_, request.exchange, std::move(removed));
  // A network holds no data, so it may stay for a while on hosts that did not say whether they have
  // it.
  std::vector<std::string> left_out;
  for (const HostAnswer& answer : search.answers) {
    if (!search.local || answer.status == 200 || answer.status == 404) continue;
    left_out.push_back(answer.hostname + " (" + failure_of(answer).message + ")");
  }
  left_out = missing_hosts(context_, std::move(left_out));
  co_await answer_empty(context_, request.exchange, 204, std::move(left_out));
}

// --- connect and disconnect ----------------------------------------------------------------------

asio::awaitable<void> NetworkCalls::connect(ApiRequest& request) {
  auto body = co_await read_json_body(context_, request);
  if (!body) co_return;
  std::string network = request.route.name;
  // "HOST/NAME" is read as NAME: a container joins the network of its own host.
  if (auto scope = host_scope(context_, network)) network = std::move(scope->name);
  if (request.restricted) {
    // Before anything else: this refuses other spellings of the members that are read below.
    if (const auto checked = trust::check_connection(body->value); !checked) {
      co_return co_await answer_error(context_, request.exchange, checked.error());
    }
  }
  json* reference = find_member(body->value, "Container");
  if (reference == nullptr || !reference->is_string() || reference->get<std::string>().empty()) {
    if (request.restricted)
      co_return co_await answer_error(context_, request.exchange, 400,
                                      "Container: expected the name or the id of a container");
    NodeCall call("POST", request.target(request.route.path, request.query));
    call.body = body->text;
    co_return co_await answer_by_own_daemon(context_, request.exchange, std::move(call));
  }
  auto found = co_await context_.herd.find(reference->get<std::string>());
  if (request.restricted) {
    const auto why = co_await why_not_connect(request, body->value, found, network);
    if (why) co_return co_await answer_error(context_, request.exchange, *why);
  }
  const json* force = find_member(body->value, "Force");
  if (!found && request.route.rest == "/disconnect" && force != nullptr && *force == true) {
    HostAnswer answer = co_await disconnect_leftover(request, std::move(*body));
    co_return co_await answer_as(context_, request.exchange, std::move(answer));
  }
  if (!found) co_return co_await answer_error(context_, request.exchange, found.error());
  if (const auto why_not = why_no_endpoint(body->value, found->node))
    co_return co_await answer_error(context_, request.exchange, 400, *why_not);
  // Remove the id from the endpoint: the path names the network, and no daemon knows the herd's
  // ids.
  if (json* endpoint = find_member(body->value, "EndpointConfig"); endpoint != nullptr) {
    if (json* id = find_member(*endpoint, "NetworkID"); id != nullptr) *id = "";
  }
  *reference = found->id;
  body->text = dump_json(body->value);
  network = co_await name_at(found->node, std::move(network));
  HostAnswer answer =
      co_await connect_at(std::move(*found), std::move(network), request, std::move(*body));
  co_await answer_as(context_, request.exchange, std::move(answer));
}

// --- for those who may touch only what is their own ----------------------------------------------

/// An operator may connect only their own containers, and only to their own networks or to those
/// that everybody's containers are on. If so, returns nothing, and `network` becomes the name of
/// the network that was checked.
asio::awaitable<std::optional<Error>> NetworkCalls::why_not_connect(const ApiRequest& request,
                                                                    const json& body,
                                                                    Result<FoundContainer> found,
                                                                    std::string& network) {
  Error unknown(errc::docker_refused, no_such_container(find_text(body, "Container")));
  unknown.docker_status = 404;
  if (!found) co_return unknown;
  const std::set<std::string> ids = co_await ids_of(context_, request.only_of);
  if (!ids.contains(found->id)) co_return unknown;
  const NetworkSearch search = co_await find_network(context_, request.route.name, Query());
  // Look at the name that was found: the network "host" can also be given by its id.
  if (!search.name.empty() && search.name != "host" && is_visible(search, request.only_of)) {
    network = search.name;
    co_return std::nullopt;
  }
  Error no_network(errc::docker_refused, "network " + request.route.name + " not found");
  no_network.docker_status = 404;
  co_return no_network;
}

/// The same check by this host's daemon, when another agent has passed on the request.
asio::awaitable<bool> NetworkCalls::may_connect_here(const ApiRequest& request, const json& body,
                                                     std::string container) {
  if (!trust::check_connection(body)) co_return false;
  if (container.size() != 64) co_return false;  // Agents send the full id.
  const auto owner = co_await container_owner(context_, container);
  if (!owner || *owner != request.only_of) co_return false;
  if (request.route.name == "bridge" || request.route.name == "none") co_return true;
  const std::string network =
      co_await thing_owner(context_, "/networks/" + docker_client::url_encode(request.route.name));
  co_return network == request.only_of;
}

/// Disconnects a container that is gone: a network may still hold its endpoint, on any host.
asio::awaitable<HostAnswer> NetworkCalls::disconnect_leftover(ApiRequest& request, JsonBody body) {
  const NetworkSearch search = co_await find_network(context_, request.route.name, Query());
  const std::string& network = search.name.empty() ? request.route.name : search.name;
  NodeCall call(
      "POST", request.target("/networks/" + docker_client::url_encode(network) + request.route.rest,
                             request.query));
  call.body = std::move(body.text);
  auto answers = co_await call_all(context_, std::move(call), change_deadline(context_));
  const auto done =
      std::ranges::find_if(answers, [](const HostAnswer& answer) { return answer.status < 300; });
  co_return done == answers.end() ? std::move(answers.front()) : std::move(*done);
}

/// The network's name as the host knows it. Creates the network there when only other hosts have
/// it.
asio::awaitable<std::string> NetworkCalls::name_at(HerdNode host, std::string network) {
  NodeCall look("GET", "/networks/" + docker_client::url_encode(network));
  const HostAnswer known =
      co_await call_host(context_, host, std::move(look), change_deadline(context_));
  // The beginning of an id means the herd's id first, and the host's own id only after that.
  const bool exact = known.status == 200 && is_exactly(known.body, network);
  if (exact || (known.status != 404 && !looks_like_network_id(network))) co_return network;
  const NetworkSearch search = co_await find_network(context_, network, Query());
  if (search.name.empty()) co_return network;
  std::vector<HerdNode> hosts;
  hosts.push_back(std::move(host));
  std::vector<std::string> networks;
  networks.push_back(search.name);
  co_await ensure_networks(context_, std::move(hosts), std::move(networks));
  co_return search.name;
}

/// Before a container of this host joins a network: what only the herd can check.
asio::awaitable<Result<NetworkClaim>> NetworkCalls::prepare_connection(JsonBody& body,
                                                                       std::string container,
                                                                       std::string network) {
  if (auto may = co_await check_network_owner(context_, network, container); !may)
    co_return may.error();
  if (!body.value.is_object() || !context_.herd.is_linked(network)) co_return NetworkClaim();
  json& endpoint = made_object(body.value, "EndpointConfig");
  co_await take_service_alias(context_, endpoint, container);
  auto claim =
      co_await context_.herd.claim_address(std::move(network), endpoint, std::move(container));
  body.text = dump_json(body.value);
  co_return claim;
}

asio::awaitable<HostAnswer> NetworkCalls::connect_at(FoundContainer container, std::string network,
                                                     ApiRequest& request, JsonBody body) {
  NetworkClaim address;
  if (container.node.self && request.route.rest == "/connect") {
    auto claimed = co_await prepare_connection(body, container.id, network);
    if (!claimed) {
      co_return HostAnswer{container.node.view.name, claimed.error().docker_status,
                           docker_message(claimed.error().message)};
    }
    address = std::move(*claimed);
  }
  NodeCall call(
      "POST", request.target("/networks/" + docker_client::url_encode(network) + request.route.rest,
                             request.query));
  call.body = std::move(body.text);
  call.in_name_of = request.exchange.caller().principal;
  const bool own = container.node.self;
  HostAnswer answer = co_await call_host(context_, std::move(container.node), std::move(call),
                                         change_deadline(context_));
  if (own && answer.status < 300 && request.route.rest == "/connect")
    answer =
        co_await apply_ignored_aliases(context_, network, std::move(body.value), std::move(answer));
  if (own) context_.herd.changed(container.id, ContainerChange::touched);
  if (address && answer.status < 300) address->used();
  co_return answer;
}

asio::awaitable<void> NetworkCalls::connect_here(ApiRequest& request) {
  auto body = co_await read_json_body(context_, request);
  if (!body) co_return;
  FoundContainer container;
  container.node = context_.herd.self();
  container.id = find_text(body->value, "Container");
  if (!request.only_of.empty()) {
    const bool may = co_await may_connect_here(request, body->value, container.id);
    if (!may)
      co_return co_await answer_error(context_, request.exchange, 404,
                                      no_such_container(container.id));
    body->text = dump_json(body->value);
  }
  HostAnswer answer =
      co_await connect_at(std::move(container), request.route.name, request, std::move(*body));
  co_await answer_as(context_, request.exchange, std::move(answer));
}

}  // namespace dockherd::engine_api
