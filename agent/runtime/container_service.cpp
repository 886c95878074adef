#include "agent/runtime/container_service.hpp"

#include <algorithm>
#include <set>

#include "agent/actions/action_audit.hpp"
#include "agent/actions/action_outcome.hpp"
#include "agent/state/await_containers.hpp"
#include "base/object_text.hpp"
#include "base/parallel.hpp"
#include "base/text.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

/// How many containers of one request are acted on at once on each host. The daemon does the slow
/// part of such work one after the other anyway; more at once only keep it from answering others.
constexpr std::size_t acts_at_once = 4;
/// The same for actions that mostly wait for processes to end.
constexpr std::size_t waits_at_once = 16;
/// An inspection or a list before an action may take this many times the usual task timeout.
constexpr int patient_look = 4;
/// When the answer to an action was lost, its outcome is looked for this long, and this often.
constexpr std::chrono::seconds outcome_sought{60};
constexpr std::chrono::milliseconds outcome_look{500};

ActionReply not_begun_reply() {
  return http_api::error_reply(
      Error(errc::not_begun, "its host has stopped answering, so this container was skipped"));
}

/// Docker's answer to an action that it has carried out.
ActionReply done_reply(const std::string& hostname) {
  return docker_reply(hostname, docker_client::DockerResponse(204, ""));
}

/// Whether Docker refused a removal because the container is already gone, or being removed.
bool is_removal_of_gone(const ContainerAction& action, const ActionReply& reply) {
  const bool removes = action.operation == ContainerOperation::remove ||
                       action.operation == ContainerOperation::shutdown;
  return removes && (reply.status == 404 || reply.status == 409);
}

/// Whether a retry may succeed a moment later: the host was not reached, or had too much to do.
bool may_be_repeated(const ActionReply& reply) {
  return reply.code == errc::not_sent || reply.code == errc::busy;
}

/// Operators must not learn which containers other users have.
bool may_see_all(const ContainerAction& action) {
  return !action.user || action.user->role != trust::Role::operator_;
}

/// One host's part of a request for several containers.
struct HostShare {
  explicit HostShare(std::vector<std::size_t> of_targets) : places(std::move(of_targets)) {}

  std::vector<std::size_t> places;  ///< Indexes into the targets.
  bool silent = false;              ///< The host has stopped answering.
};
using OneOfHost = std::function<asio::awaitable<void>(HostShare& host, std::size_t place)>;

/// Calls `each` for every container, `at_once` at a time on each host, so that a slow host delays
/// no other. When the caller is cancelled they go on.
asio::awaitable<void> on_each_host(TaskGroup& tasks, std::shared_ptr<std::vector<HostShare>> hosts,
                                   std::size_t at_once, OneOfHost each) {
  const auto task = std::make_shared<OneOfHost>(std::move(each));
  IndexedTask host_after_host = [&tasks, hosts, at_once, task](std::size_t number) {
    IndexedTask one = [hosts, number, task](std::size_t index) {
      HostShare& host = (*hosts)[number];
      return (*task)(host, host.places[index]);
    };
    return for_each_index(tasks, "action on several", (*hosts)[number].places.size(), at_once,
                          std::move(one));
  };
  co_await for_each_index(tasks, "action on several hosts", hosts->size(), hosts->size(),
                          std::move(host_after_host));
}

/// When many containers are acted on, some answers are lost with a connection or an agent. Then the
/// container's state shows whether the action was carried out; if not, it is requested again.
asio::awaitable<ActionReply> find_out(ContainerService& service, const HerdClient& peers,
                                      Clock& clock, NodeId node, std::string hostname,
                                      ContainerAction action, ActionReply reply) {
  const TimePoint end = clock.now() + outcome_sought;
  ContainerAction inspect;
  inspect.ids = action.ids;
  inspect.user = action.user;
  while (clock.now() < end) {
    co_await clock.sleep_for(outcome_look);
    // An agent that was started again has another id.
    if (const auto there = peers.node_named(hostname)) node = *there;
    ActionReply found = co_await service.act_at(node, hostname, inspect);
    const ActOutcome outcome = outcome_of(action, found);
    if (outcome == ActOutcome::done) co_return done_reply(hostname);
    if (outcome == ActOutcome::gone) co_return found;
    if (outcome == ActOutcome::unclear) co_return reply;
    if (outcome == ActOutcome::under_way) continue;
    ActionReply again = co_await service.act_at(node, hostname, action);
    // After a refused removal (404, 409) look again: the daemon is removing it, or has.
    const bool is_certain = !is_in_doubt(again) && !may_be_repeated(again);
    if (is_certain && !is_removal_of_gone(action, again)) co_return again;
  }
  co_return reply;
}

}  // namespace

Result<ContainerLocation> ContainerService::locate(const std::string& reference) const {
  std::optional<NodeId> on;
  std::string name = reference;
  if (const auto slash = reference.find('/', 1); slash != std::string::npos) {
    const auto node = peers_.node_named(reference.substr(0, slash));
    if (!node) return node.error().at_field("id");
    on = *node;
    name = reference.substr(slash + 1);
  }
  Resolution resolution = herd_.directory.resolve(name, on);
  if (resolution.found()) return std::move(resolution.candidates.front());
  if (resolution.candidates.empty()) {
    const auto owner = herd_.nodes.lost_with(reference, herd_.clock.now());
    if (owner && !on) {
      return Error(errc::not_sent, quote_json(reference) + " is on " + owner->hostname +
                                       ", which is lost: " + owner->reason)
          .at_node(owner->hostname)
          .at_field("id");
    }
    std::string text = "no container " + quote_json(reference) + " in the herd";
    const std::vector<std::string> lost = on ? std::vector<std::string>() : peers_.lost_hosts();
    if (!lost.empty()) text += "; it may be on a host that is lost: " + join(lost);
    return Error(errc::not_found, std::move(text)).at_field("id");
  }
  std::vector<std::string> candidates;
  for (const ContainerLocation& candidate : resolution.candidates) {
    const std::string placed = candidate.names.empty() ? "" : "/" + candidate.names.front();
    candidates.push_back(candidate.id.substr(0, 12) + " (" + herd_.hostname_of(candidate.node) +
                         placed + ")");
  }
  return Error(errc::ambiguous, quote_json(reference) + " fits " + join(candidates) +
                                    (resolution.more ? " and more" : ""))
      .at_field("id");
}

/// A container that no agent knows may still exist on a lost host, so the answer names those.
ActionReply ContainerService::not_located(const Error& error) const {
  ActionReply reply = http_api::error_reply(error);
  const std::vector<std::string> lost = peers_.lost_hosts();
  if (error.code == errc::not_found && !lost.empty()) {
    reply.body = with_members(reply.body, "\"lost\":" + dump_json(json(lost)));
  }
  return reply;
}

/// The same for callers who must not learn whether somebody else has such a container.
ActionReply ContainerService::hidden(const std::string& reference) const {
  const Error error(errc::not_found, "no container " + quote_json(reference) + " in the herd");
  return http_api::error_reply(Error(error).at_field("id"));
}

/// The client may have created them through another host a moment ago.
asio::awaitable<void> ContainerService::await_new_containers(ContainerOperation operation,
                                                             std::vector<std::string> references) {
  co_await await_unseen_containers(herd_, references);
  const auto is_unknown_name = [this](const std::string& reference) {
    return !looks_like_container_id(reference) && !locate(reference);
  };
  if (changes_container(operation) && std::ranges::any_of(references, is_unknown_name))
    co_await peers_.catch_up();
}

asio::awaitable<ActionReply> ContainerService::act(ContainerAction action) {
  if (action.select) co_return co_await act_on_selected(std::move(action));
  if (!action.several) co_return co_await act_on_one(std::move(action));
  co_await await_new_containers(action.operation, action.ids);
  std::vector<Target> targets(action.ids.size());
  for (std::size_t i = 0; i < targets.size(); ++i) targets[i].reference = action.ids[i];
  co_return co_await act_on_several(std::move(action), std::move(targets));
}

asio::awaitable<ActionReply> ContainerService::act_on_one(ContainerAction action) {
  const std::string reference = action.ids.front();
  auto located = locate(reference);
  if (!located && !herd_.daemon_asked()) {
    co_await executor_.wait_until_asked(peers_.task_deadline());
    located = locate(reference);
  }
  if (!located && !action.several) {  // For several, act() has waited.
    co_await await_new_containers(action.operation, action.ids);
    located = locate(reference);
  }
  if (!located) co_return may_see_all(action) ? not_located(located.error()) : hidden(reference);
  action.ids.front() = located->id;
  std::string hostname = herd_.hostname_of(located->node);
  co_return co_await act_for_caller(located->node, std::move(hostname), reference,
                                    std::move(action));
}

asio::awaitable<ActionReply> ContainerService::act_for_caller(NodeId node, std::string hostname,
                                                              std::string reference,
                                                              ContainerAction action) {
  const bool tells_all = may_see_all(action);
  const bool insists = std::exchange(action.several, false) && changes_container(action.operation);
  ActionReply reply = co_await act_at(node, hostname, action);
  if (insists && (is_in_doubt(reply) || may_be_repeated(reply))) {
    reply = co_await find_out(*this, peers_, herd_.clock, node, hostname, std::move(action),
                              std::move(reply));
  }
  if (!tells_all && reply.status == 404) co_return hidden(reference);
  reply.record.node = std::move(hostname);
  co_return reply;
}

asio::awaitable<ActionReply> ContainerService::act_at(NodeId node, std::string hostname,
                                                      ContainerAction action) {
  if (!changes_container(action.operation)) {
    co_return co_await hand_over(node, hostname, std::move(action), peers_.task_deadline());
  }
  std::chrono::seconds grace = extra_time(action);
  if (has_grace(action.operation) && !action.timeout) {
    // Docker waits for the stop timeout that the container was created with; so must we.
    ContainerAction inspect;
    inspect.ids = action.ids;
    inspect.user = action.user;
    const TimePoint answered_by = herd_.clock.now() + patient_look * herd_.settings.task_timeout;
    ActionReply found = co_await hand_over(node, hostname, std::move(inspect), answered_by);
    if (found.status != 200) co_return found;
    grace = extra_time(action, stop_timeout_of(docker_body_in(found.body)));
  }
  const TimePoint ended_by = herd_.clock.now() + herd_.settings.longest_act + grace;
  co_return co_await hand_over(node, hostname, std::move(action), ended_by);
}

asio::awaitable<ActionReply> ContainerService::hand_over(NodeId node, std::string hostname,
                                                         ContainerAction action,
                                                         TimePoint deadline) {
  if (node == herd_.self()) co_return co_await executor_.act(std::move(action), deadline);
  if (action.operation == ContainerOperation::inspect) {
    auto inspected = co_await inspect_by_http(node, hostname, action, deadline);
    if (inspected) co_return *std::move(inspected);
  }
  const auto answer = co_await peers_.ask(node, encode_action(action), deadline);
  co_return to_reply(answer, hostname);
}

/// An answer takes half as long by HTTP as by the bus, which passes it from thread to thread.
asio::awaitable<std::optional<ActionReply>> ContainerService::inspect_by_http(
    NodeId node, std::string hostname, ContainerAction action, TimePoint deadline) {
  const NodeStatus* status = herd_.nodes.find(node);
  // An agent of 0.1.0 would answer with the herd's changes, not with the daemon's own text.
  const bool may_ask = status != nullptr && status->is_after_0_1;
  if (!may_ask) co_return std::nullopt;
  trust::Principal caller = action.user.value_or(trust::Principal());
  const auto response =
      co_await inspections_.ask(std::move(action.ids.front()), std::move(caller), deadline);
  if (!response) co_return std::nullopt;
  co_return docker_reply(hostname, *response);
}

/// For each host the indexes of its containers in `targets`. Containers that are not found are
/// together under an empty id.
std::map<NodeId, std::vector<std::size_t>> ContainerService::by_host(
    const std::vector<Target>& targets) const {
  std::map<NodeId, std::vector<std::size_t>> hosts;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    NodeId node;
    if (targets[i].selected) {
      node = targets[i].selected->node;
    } else if (const auto located = locate(targets[i].reference)) {
      node = located->node;
    }
    hosts[node].push_back(i);
  }
  return hosts;
}

asio::awaitable<ActionReply> ContainerService::act_on_several(ContainerAction action,
                                                              std::vector<Target> targets) {
  struct Run {
    Run(ContainerAction asked, std::vector<Target> containers)
        : action(std::move(asked)),
          targets(std::move(containers)),
          envelopes(targets.size()),
          statuses(targets.size()) {}
    ContainerAction action;
    std::vector<Target> targets;
    std::vector<std::string> envelopes;
    std::vector<int> statuses;
    std::set<std::string> hosts;
    Summary summary;
  };
  action.ids.clear();
  const std::size_t at_once = has_grace(action.operation) ? waits_at_once : acts_at_once;
  const auto hosts = std::make_shared<std::vector<HostShare>>();
  for (auto& [node, places] : by_host(targets)) hosts->emplace_back(std::move(places));
  const auto run = std::make_shared<Run>(std::move(action), std::move(targets));
  run->summary.asked = static_cast<std::uint32_t>(run->targets.size());
  OneOfHost each = [this, run](HostShare& host, std::size_t index) -> asio::awaitable<void> {
    const Target& target = run->targets[index];
    const TimePoint begun = herd_.clock.now();
    ActionReply reply = not_begun_reply();
    if (!host.silent) reply = co_await act_on_target(run->action, target);
    // To wait for a silent host again for each of its containers would take for ever.
    const bool failed = is_in_doubt(reply) || may_be_repeated(reply);
    if (failed && herd_.clock.now() - begun >= outcome_sought) host.silent = true;
    count(reply, run->summary);
    run->statuses[index] = reply.status;
    if (!reply.record.node.empty()) run->hosts.insert(reply.record.node);
    std::string members = "\"id\":" + quote_json(target.reference);
    if (target.selected) members += ",\"name\":" + quote_json(target.selected->name);
    const std::string envelope = reply.status == 200 ? reply.body : with_envelope(reply, "");
    run->envelopes[index] = with_members(envelope, members);
  };
  co_await on_each_host(herd_.tasks, hosts, at_once, std::move(each));
  const auto first_failure =
      std::ranges::find_if(run->statuses, [](int status_of_one) { return status_of_one != 200; });
  const int status =
      first_failure == run->statuses.end() ? 200 : summary_status(run->summary, *first_failure);
  ActionReply reply(status, "{\"containers\":" + array_text(run->envelopes) +
                                ",\"summary\":" + encode_summary(run->summary, "succeeded") + "}");
  reply.record.node = names_for_record({run->hosts.begin(), run->hosts.end()});
  co_return reply;
}

asio::awaitable<ActionReply> ContainerService::act_on_target(ContainerAction action,
                                                             Target target) {
  action.ids = {target.reference};
  if (!target.selected) co_return co_await act_on_one(std::move(action));
  // The owner has listed it, so ask that host: the directory may not know the container yet.
  const NodeId node = target.selected->node;
  co_return co_await act_for_caller(node, std::move(target.selected->hostname),
                                    std::move(target.reference), std::move(action));
}

/// Finds the selected containers once, and then acts on each by its id. Hosts that do not list
/// their containers do not stop the action on the others; the answer names them.
asio::awaitable<ActionReply> ContainerService::act_on_selected(ContainerAction action) {
  const ContainerSelection selection = *std::exchange(action.select, std::nullopt);
  ListAction question;
  question.filters = filters_for(selection);
  question.user = action.user;
  // Wait longer than usual: if a slow host were left out, the caller would have to ask again.
  const TimePoint deadline = herd_.clock.now() + patient_look * herd_.settings.task_timeout;
  std::vector<NodeAnswer> answers;
  std::vector<LostNode> lost;
  if (selection.hostname.empty()) {
    answers = co_await peers_.ask_all(encode_action(question), deadline);
    lost = herd_.nodes.lost(herd_.clock.now());
  } else {
    const auto node = peers_.node_named(selection.hostname);
    if (!node) co_return http_api::error_reply(Error(node.error()).at_field("select.hostname"));
    auto answer = co_await peers_.ask(*node, encode_action(question), deadline);
    answers.emplace_back(*node, selection.hostname, std::move(answer));
  }
  if (auto nobody = nobody_lists(answers)) co_return *std::move(nobody);
  const FoundContainers found = find_selected(selection, answers, lost, herd_.clock.now());
  if (auto refusal = refusal_of(selection, action.expect, found)) co_return *std::move(refusal);
  if (action.dry_run) co_return selected_reply(found);
  std::vector<std::string> names;
  std::vector<Target> targets(found.containers.size());
  for (std::size_t i = 0; i < targets.size(); ++i) {
    targets[i].reference = found.containers[i].id;
    targets[i].selected = found.containers[i];
    names.push_back(found.containers[i].name);
  }
  ActionReply reply = co_await act_on_several(std::move(action), std::move(targets));
  reply.body.pop_back();
  reply.body += ",\"missing\":" + array_text(found.missing) + "}";
  if (reply.status == 200 && !found.missing.empty()) reply.status = 207;
  reply.record.container = names_for_record(names);
  co_return reply;
}

}  // namespace dockherd::agent
