#include "engine_api/volumes/volume_calls.hpp"

#include <algorithm>

#include "base/event_time.hpp"
#include "base/json_path.hpp"
#include "base/object_text.hpp"
#include "base/own_volumes.hpp"
#include "base/text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/create_on_all_hosts.hpp"
#include "engine_api/herd/docker_error.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/herd/filtered_lists.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/host_facts.hpp"
#include "engine_api/herd/host_scope.hpp"
#include "engine_api/herd/json_body.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "engine_api/volumes/merge_volumes.hpp"
#include "engine_api/volumes/volume_contents.hpp"
#include "placement/create_rules.hpp"
#include "placement/volume_home.hpp"
#include "placement/volume_policy.hpp"
#include "trust/call_policy.hpp"
#include "trust/foreign_objects.hpp"

namespace dockherd::engine_api {

namespace {

/// False for a plugin's volume: all hosts may share it, so only this agent's daemon makes it.
bool is_volume_made_everywhere(const json& body) {
  const std::string driver = find_text(body, "Driver");
  return driver.empty() || driver == "local";
}

std::string volume_target(const std::string& volume) {
  return "/volumes/" + docker_client::url_encode(volume);
}

/// Docker makes up a name for a volume without one; the other hosts then get the same name.
NodeCall with_name(const NodeCall& call, const HostAnswer& first) {
  NodeCall named = call;
  const auto name = string_of(slice_at(first.body, {"Name"}));
  auto body = parse_json(call.body);
  if (!name || !body) return named;
  member_of(*body, "Name") = *name;
  named.body = dump_json(*body);
  return named;
}

/// The home that was chosen last among the volumes in Docker's list.
placement::VolumeHome home_in(const std::string& list) {
  placement::VolumeHome home;
  for (const std::string_view element : elements_in(slice_at(list, {"Volumes"}))) {
    const auto volume = ObjectText::sliced(element);
    if (volume) home.take_newer(placement::home_of(*volume));
  }
  return home;
}

/// The host with the fewest containers, so that new volumes are spread over the hosts.
std::string home_for(const std::vector<HerdNode>& hosts, std::string_view thing) {
  const auto has_fewer = [](const HerdNode& a, const HerdNode& b) {
    return a.containers < b.containers;
  };
  const auto fewest = std::ranges::min_element(hosts, has_fewer);
  std::vector<std::string> names;
  for (const HerdNode& host : hosts) {
    if (host.containers == fewest->containers) names.push_back(host.view.name);
  }
  return placement::home_among(names, thing);
}

std::vector<std::string> ids_in(const std::string& list) {
  std::vector<std::string> ids;
  for (const std::string_view element : elements_in(list)) {
    const auto id = string_of(slice_at(element, {"Id"}));
    if (id) ids.push_back(*id);
  }
  return ids;
}

/// Keeps the hosts that the rules in the body's labels allow; all of them for a volume on a file
/// server, which every host uses.
Result<void> keep_allowed(json& body, bool is_shared, std::vector<HerdNode>& hosts) {
  const auto rules = placement::read_volume_rules(body);
  if (!rules) return rules.error();
  if (is_shared) return {};
  auto allowed = hosts_allowed(*rules, hosts);
  if (!allowed) return allowed.error();
  hosts = *std::move(allowed);
  return {};
}

HostAnswer refusal_by(const std::string& hostname, int status, std::string_view message) {
  return {hostname, status, docker_message(message)};
}

}  // namespace

asio::awaitable<void> VolumeCalls::list(ApiRequest& request) {
  auto answers = co_await filtered_lists(context_, request, "Volumes");
  // Their labels are the herd's records, with the variables of services and jobs.
  if (request.exchange.caller().principal.role == trust::Role::monitor ||
      !asks_for_own_volumes(query_value(request.query, "filters").value_or(""))) {
    for (HostAnswer& answer : answers) {
      auto list = ObjectText::sliced(answer.body);
      if (!list || list->find("Volumes").empty()) continue;
      list->set("Volumes", without_own_volumes(list->find("Volumes")));
      answer.body = list->text();
    }
  }
  Merged merged = merge_volumes(answers);
  if (merged.status == 200 && !request.only_of.empty()) {
    merged.body = volumes_of(merged.body, request.only_of);
  }
  co_await answer_merged(context_, request.exchange, std::move(merged));
}

asio::awaitable<void> VolumeCalls::inspect(ApiRequest& request) {
  NodeCall call("GET", volume_target(request.route.name));
  const auto answers = co_await call_all(context_, std::move(call), context_.task_deadline());
  if (!request.only_of.empty() && !is_owned(answers, request.only_of))
    co_return co_await answer_no_volume(request);
  Merged merged = co_await as_inspected(request.route.name, answers);
  co_await answer_merged(context_, request.exchange, std::move(merged));
}

/// `answers`: of all hosts to an inspection of the volume.
asio::awaitable<Merged> VolumeCalls::as_inspected(std::string volume,
                                                  std::vector<HostAnswer> answers) {
  // All that have the volume have the record of its home, if there is one.
  std::vector<HerdNode> holders = context_.herd.nodes();
  std::erase_if(holders, [&answers](const HerdNode& node) {
    const auto answer = std::ranges::find(answers, node.view.name, &HostAnswer::hostname);
    return answer == answers.end() || answer->status != 200;
  });
  placement::VolumeHome home;
  if (holders.size() > 1) {
    NodeCall call("GET", volume_target(std::string(home_record_prefix) + volume));
    const HostAnswer record =
        co_await call_host(context_, holders.front(), std::move(call), context_.task_deadline());
    if (const auto read = parse_json(record.body)) home = recorded_home(*read);
  }
  co_return merge_volume_inspections(answers, std::move(home));
}

asio::awaitable<VolumeCalls::Holders> VolumeCalls::holders_of(std::string volume) {
  Holders holders;
  std::vector<HerdNode> nodes = context_.herd.nodes();
  if (volume.empty()) co_return holders;
  NodeCall call("GET", volume_target(volume));
  const auto answers =
      co_await call_nodes(context_, nodes, std::move(call), context_.task_deadline());
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const int status = answers[i].status;
    if (status == 200) {
      holders.nodes.push_back(std::move(nodes[i]));
    } else if (status != 404 && status != 400) {
      // 404 and 400 mean that the daemon has no volume of that name, or cannot have one.
      holders.silent.push_back(std::move(nodes[i]));
    }
  }
  co_return holders;
}

asio::awaitable<void> VolumeCalls::answer_no_volume(ApiRequest& request) {
  co_await answer_error(context_, request.exchange, 404,
                        "get " + request.route.name + ": no such volume");
}

/// Creating a volume that exists returns the existing one, so it must belong to the caller.
asio::awaitable<Result<void>> VolumeCalls::may_make(const ApiRequest& request, const json& body) {
  const std::string volume = find_text(body, "Name");
  const bool has_users = context_.users != nullptr && context_.users->in_use();
  if ((request.only_of.empty() && !has_users) || volume.empty()) co_return Result<void>();
  NodeCall call("GET", volume_target(volume));
  const auto answers = co_await call_all(context_, std::move(call), context_.task_deadline());
  for (const HostAnswer& answer : answers) {
    const trust::OwnedObject existing{"volume", volume, owner_of(answer.body)};
    if (answer.status != 200 || existing.owner == request.only_of) continue;
    if (!request.only_of.empty())
      co_return Error(errc::declined, "a volume of that name exists already and is not yours");
    auto may = trust::check_overwrite(*context_.users, request.exchange.caller().principal,
                                      labels_in(member_at(body, {"Labels"})), existing);
    if (!may) co_return may;
  }
  co_return Result<void>();
}

/// Writes the volume's home into the body, one of the hosts, unless the client has chosen it. All
/// volumes of a compose project get the same home, so that a container can have several of them.
asio::awaitable<Result<void>> VolumeCalls::give_home(json& body, std::vector<HerdNode> hosts,
                                                     std::string only_of) {
  const std::vector<std::string> names = names_of(hosts);
  json* labels = &member_of(body, "Labels");
  if (labels->is_null()) *labels = json::object();
  if (!labels->is_object()) co_return Result<void>();  // The daemons will refuse it.
  placement::VolumeHome home = placement::read_home(find_text(*labels, placement::home_label));
  if (!home.host.empty() && !std::ranges::contains(names, home.host)) {
    co_return Error(errc::bad_request, "label " + std::string(placement::home_label) +
                                           ": expected one of the hosts " + join(names) +
                                           ", got \"" + home.host + "\"");
  }
  const std::string project = find_text(*labels, placement::project_label);
  if (home.host.empty() && !project.empty()) {
    json filters = json::object();
    filters["label"][std::string(placement::project_label) + "=" + project] = true;
    Query query{{"filters", dump_json(filters)}};
    if (!only_of.empty()) query = narrowed(query, only_of).value();
    NodeCall call("GET", "/volumes?" + format_query(query));
    const auto answers =
        co_await call_nodes(context_, hosts, std::move(call), context_.task_deadline());
    for (const HostAnswer& answer : answers) {
      if (answer.status == 200) home.take_newer(home_in(answer.body));
    }
  }
  // Volumes without a name get a new one from Docker each time, so the time stands for it.
  std::string thing = project.empty() ? find_text(body, "Name") : project;
  if (thing.empty()) thing = std::to_string(context_.wall_nano());
  if (home.host.empty()) home.host = home_for(hosts, thing);
  home.chosen_when = event_time_text(context_.wall_nano());
  (*labels)[std::string(placement::home_label)] = home.label();
  co_return Result<void>();
}

asio::awaitable<void> VolumeCalls::create(ApiRequest& request) {
  auto wanted = co_await read_new_thing(context_, request, trust::check_volume);
  if (!wanted) co_return;
  json& body = wanted->body.value;
  if (auto policy = placement::read_volume_policy(labels_in(member_at(body, {"Labels"}))); !policy)
    co_return co_await answer_error(context_, request.exchange, policy.error());
  if (const auto may = co_await may_make(request, body); !may)
    co_return co_await answer_error(context_, request.exchange, 409, may.error().message);
  NodeCall call("POST", request.target(request.route.path, request.query));
  call.body = wanted->body.text;
  if (!body.is_object() || !is_volume_made_everywhere(body)) {
    co_return co_await answer_by_own_daemon(context_, request.exchange, std::move(call));
  }
  MakeOrder order(std::move(call));
  order.hosts = schedulable_hosts(context_);
  if (wanted->only) order.hosts.assign(1, wanted->only->node);
  if (order.hosts.empty())
    co_return co_await answer_error(
        context_, request.exchange, 503,
        "no host takes new volumes: none is schedulable with a daemon that is "
        "up");
  const bool is_shared = placement::is_shared_volume("", find_member(body, "DriverOpts"));
  co_await context_.turns.next();  // Checking the rules may take long.
  const auto kept = keep_allowed(body, is_shared, order.hosts);
  if (!kept) co_return co_await answer_error(context_, request.exchange, kept.error());
  order.call.body = dump_json(body);
  order.for_others = with_name;
  // Creating a volume that exists is no error for Docker, and its contents must stay. So a failed
  // create removes nothing from hosts that had the volume or may have had it, and while some hosts
  // have it, the others get no empty one beside it.
  std::set<std::string> had_it;
  const Holders before = co_await holders_of(find_text(body, "Name"));
  if (!before.nodes.empty() && !wanted->only) {
    order.hosts = before.nodes;
  } else if (!is_shared) {
    const auto given = co_await give_home(body, order.hosts, request.only_of);
    if (!given) co_return co_await answer_error(context_, request.exchange, given.error());
    order.call.body = dump_json(body);
  }
  for (const auto* hosts : {&before.nodes, &before.silent}) {
    for (const HerdNode& holder : *hosts) had_it.insert(holder.view.id);
  }
  order.undo = [had_it](const HerdNode& host, const HostAnswer& made) -> std::optional<NodeCall> {
    const auto name = string_of(slice_at(made.body, {"Name"}));
    if (!name || had_it.contains(host.view.id)) return std::nullopt;
    return NodeCall("DELETE", volume_target(*name));
  };
  HostAnswer answer = co_await create_on_all_hosts(context_, std::move(order));
  if (answer.status == 201)
    answer.body = co_await as_created(std::move(answer.body), wanted->only.has_value());
  co_await answer_as(context_, request.exchange, std::move(answer));
}

/// The answer to a create is the volume's inspection: tools compare the two.
asio::awaitable<std::string> VolumeCalls::as_created(std::string answer, bool is_of_one_host) {
  auto made = ObjectText::sliced(answer);
  if (!made || is_of_one_host) co_return answer;
  const std::string name = string_of(made->find("Name")).value_or("");
  NodeCall look("GET", volume_target(name));
  auto answers = co_await call_all(context_, std::move(look), context_.task_deadline());
  Merged inspected = co_await as_inspected(name, std::move(answers));
  if (inspected.status == 200) co_return std::move(inspected.body);
  placement::show_home(*made, placement::home_of(*made).host);
  co_return made->text() + "\n";
}

/// The error, in dockerd's words, when containers of a host use the volume or a host does not
/// answer; else nothing.
asio::awaitable<std::optional<HostAnswer>> VolumeCalls::refusal_of(std::vector<HerdNode> holders,
                                                                   std::string volume) {
  json filters = json::object();
  filters["volume"][volume] = true;
  Query query;
  query.emplace_back("all", "1");
  query.emplace_back("filters", dump_json(filters));
  NodeCall call("GET", "/containers/json?" + format_query(query));
  const auto answers =
      co_await call_nodes(context_, std::move(holders), std::move(call), context_.task_deadline());
  for (const HostAnswer& answer : answers) {
    if (answer.status != 200) {
      co_return refusal_by(answer.hostname, 503,
                           answer.hostname + " did not answer and may use it");
    }
    const std::vector<std::string> ids = ids_in(answer.body);
    if (ids.empty()) continue;
    co_return refusal_by(
        answer.hostname, 409,
        answer.hostname + ": remove " + volume + ": volume is in use - [" + join(ids) + "]");
  }
  co_return std::nullopt;
}

asio::awaitable<void> VolumeCalls::remove(ApiRequest& request) {
  if (!request.only_of.empty()) {
    NodeCall look("GET", volume_target(request.route.name));
    const auto answers = co_await call_all(context_, std::move(look), context_.task_deadline());
    if (!is_owned(answers, request.only_of)) co_return co_await answer_no_volume(request);
  }
  Holders found = co_await holders_of(request.route.name);
  if (!found.silent.empty()) {
    const std::string silent = join(names_of(found.silent));
    co_return co_await answer_error(
        context_, request.exchange, 503,
        silent +
            " did not answer and may have it: try again when it does, or remove "
            "it with each host's own daemon");
  }
  std::vector<HerdNode> holders = std::move(found.nodes);
  NodeCall call("DELETE", request.target(request.route.path, request.query));
  call.in_name_of = request.exchange.caller().principal;
  if (holders.empty()) {
    co_return co_await answer_by_own_daemon(context_, request.exchange, std::move(call));
  }
  // Remove it everywhere or, when a host's containers use it, nowhere: its contents cannot be
  // restored. When only one host has it, that host's daemon decides.
  if (holders.size() > 1) {
    auto refusal = co_await refusal_of(holders, request.route.name);
    if (refusal) co_return co_await answer_as(context_, request.exchange, std::move(*refusal));
  }
  // A daemon answers only when it has deleted every file.
  auto answers =
      co_await call_nodes(context_, holders, std::move(call), context_.clock.now() + longest_walk);
  HostAnswer removed = removal_answer(std::move(answers));
  if (removed.status == 204)
    co_await remove_home_record(context_, std::move(holders), request.route.name);
  co_await answer_as(context_, request.exchange, std::move(removed));
}

}  // namespace dockherd::engine_api
