#include "agent/api/action_service.hpp"

#include <algorithm>

#include "agent/actions/action_audit.hpp"
#include "agent/actions/own_answers.hpp"
#include "agent/claims/user_rules.hpp"
#include "base/limits.hpp"
#include "base/parallel.hpp"
#include "base/text.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t nodes_at_once = 256;

bool sees_all(const ListAction& action) {
  return !action.user || action.user->role != trust::Role::operator_;
}

}  // namespace

asio::awaitable<ActionReply> ActionService::execute(std::string request, trust::Principal caller,
                                                    std::string key) {
  auto action = decode_action(request, ActionOrigin::client);
  if (!action) co_return http_api::error_reply(action.error());
  http_api::AuditEntry record = record_of(*action);
  ActionReply reply =
      co_await carry_out(std::move(*action), std::move(request), std::move(caller), std::move(key));
  reply.record = completed(std::move(record), reply);
  co_return reply;
}

asio::awaitable<ActionReply> ActionService::carry_out(Action action, std::string request,
                                                      trust::Principal caller, std::string key) {
  if (auto may = may_ask(caller, action); !may) co_return http_api::error_reply(may.error());
  if (auto* act = std::get_if<ContainerAction>(&action)) {
    if (!caller.name.empty()) act->user = caller;
    co_return co_await containers_.act(std::move(*act));
  }
  if (auto* bulk = std::get_if<CreateAction>(&action)) {
    if (bulk->key.empty() && !key.empty()) {
      if (auto checked = check_key(key, "Idempotency-Key"); !checked) {
        co_return http_api::error_reply(checked.error());
      }
      bulk->key = std::move(key);
    }
    co_return co_await creator_.create(std::move(*bulk), std::move(caller), std::move(request));
  }
  if (auto* lists = std::get_if<ListAction>(&action)) {
    if (!caller.name.empty()) lists->user = caller;
    co_return co_await list(std::move(*lists));
  }
  if (auto* pool = std::get_if<CordonAction>(&action))
    co_return co_await set_schedulable(std::move(*pool));
  if (auto* move = std::get_if<MoveAction>(&action)) {
    if (!caller.name.empty()) move->user = caller;
    co_return co_await moves_.pass_on(std::move(*move));
  }
  if (auto* work = std::get_if<WorkloadAction>(&action))
    co_return co_await serve_workload(std::move(*work), std::move(caller));
  if (const auto* lost = std::get_if<ForgetAction>(&action)) co_return forget(*lost);
  if (std::holds_alternative<WhoamiAction>(action)) co_return whoami(caller);
  if (std::holds_alternative<ListTemplatesAction>(action)) co_return list_templates();
  co_return co_await list_nodes(std::move(caller));
}

asio::awaitable<ActionReply> ActionService::serve_workload(WorkloadAction action,
                                                           trust::Principal caller) {
  Result<json> answer = json();
  if (action.operation.ends_with("-settings")) {
    answer = settings_.serve(action.operation, action.fields, caller);
  } else {
    answer = co_await workloads_.serve(std::move(action), std::move(caller));
  }
  if (!answer) co_return http_api::error_reply(answer.error());
  co_return ActionReply(200, dump_json(*answer));
}

ActionReply ActionService::whoami(const trust::Principal& caller) const {
  return {200, encode_whoami(caller, users_of(herd_).in_use(), herd_.settings.hostname)};
}

ActionReply ActionService::list_templates() const {
  return {200, encode_templates(creator_.templates())};
}

asio::awaitable<ActionReply> ActionService::list(ListAction action) {
  const TimePoint deadline = peers_.task_deadline();
  if (!action.all && !action.hostname)
    co_return co_await executor_.list(std::move(action), deadline);
  if (action.hostname) {
    const auto node = peers_.node_named(*action.hostname);
    if (!node) co_return http_api::error_reply(node.error());
    const auto answer = co_await peers_.ask(*node, encode_action(action), deadline);
    co_return to_reply(answer, *action.hostname);
  }
  // For callers who see all containers, hosts send their list only if it has changed since the last
  // request. Other lists are made for each request.
  const bool is_plain = !action.images && action.filters.empty() && sees_all(action);
  if (is_plain) {
    const std::vector<NodeAnswer> answers = co_await whole_lists(deadline);
    const TimePoint now = herd_.clock.now();
    co_return lists_.merge(answers, herd_.nodes.lost(now), action, herd_.settings.hostname, now);
  }
  const std::vector<NodeAnswer> answers = co_await peers_.ask_all(encode_action(action), deadline);
  const TimePoint now = herd_.clock.now();
  co_return merge_lists(answers, herd_.nodes.lost(now), action, herd_.settings.hostname, now);
}

/// The containers of every agent, by hostname. An agent sends its list only if it has changed since
/// the last request.
asio::awaitable<std::vector<NodeAnswer>> ActionService::whole_lists(TimePoint deadline) {
  struct Run {
    std::vector<NodeId> nodes;
    std::vector<NodeAnswer> answers;
  };
  const auto run = std::make_shared<Run>();
  for (const auto& [node, status] : herd_.nodes.nodes()) run->nodes.push_back(node);
  lists_.forget_others_than(run->nodes);
  IndexedTask each = [this, run, deadline](std::size_t index) -> asio::awaitable<void> {
    const NodeId node = run->nodes[index];
    const ListMemory::Known known = lists_.of(node);
    ListAction question;
    question.known = known.tag;
    NodeAnswer answer(node, herd_.hostname_of(node), Error(errc::timeout, ""));
    answer.reply = co_await peers_.ask(node, encode_action(question), deadline);
    lists_.complete(answer, known);
    run->answers.push_back(std::move(answer));
  };
  co_await for_each_index(herd_.tasks, "list", run->nodes.size(), nodes_at_once, std::move(each));
  std::stable_sort(run->answers.begin(), run->answers.end(),
                   [](const auto& a, const auto& b) { return a.hostname < b.hostname; });
  co_return std::move(run->answers);
}

/// Operators get only the number of such names, because the names would reveal other users'
/// containers.
SharedNames ActionService::shared_names(const trust::Principal& caller) const {
  const auto& standing = herd_.name_collisions.standing();
  const bool sees_all = caller.role != trust::Role::operator_;
  SharedNames names;
  for (const auto& [name, containers] : standing) {
    if (!sees_all || names.shown.size() == limits::name_collisions_shown) break;
    SharedName& shared = names.shown.emplace_back();
    shared.name = name;
    shared.more = containers.more;
    for (const ContainerLocation& each : containers.candidates) {
      shared.containers.emplace_back(herd_.hostname_of(each.node), each.id);
    }
  }
  names.not_shown = standing.size() - names.shown.size();
  return names;
}

asio::awaitable<ActionReply> ActionService::list_nodes(trust::Principal caller) {
  struct Run {
    std::vector<NodeId> nodes;
    std::vector<NodeAnswer> answers;
  };
  const auto run = std::make_shared<Run>();
  for (const auto& [node, status] : herd_.nodes.nodes()) run->nodes.push_back(node);
  const TimePoint deadline = peers_.task_deadline();
  IndexedTask each = [this, run, deadline](std::size_t index) -> asio::awaitable<void> {
    const NodeId node = run->nodes[index];
    const std::string hostname = herd_.hostname_of(node);
    const TimePoint asked = herd_.clock.now();
    auto reply =
        co_await peers_.ask(node, encode_action(NodeInfoAction()), deadline, bus::Lane::control);
    if (reply) {
      const std::chrono::duration<double, std::milli> took = herd_.clock.now() - asked;
      reply->body = with_round_trip(reply->body, took.count());
    }
    run->answers.emplace_back(node, hostname, std::move(reply));
  };
  co_await for_each_index(herd_.tasks, "list nodes", run->nodes.size(), nodes_at_once,
                          std::move(each));
  const TimePoint now = herd_.clock.now();
  co_return merge_nodes(run->answers, herd_.nodes.missing(herd_.listed_hosts, now),
                        shared_names(caller), herd_.settings.hostname, now);
}

asio::awaitable<ActionReply> ActionService::set_schedulable(CordonAction action) {
  const TimePoint deadline = peers_.task_deadline();
  if (!action.hostname) co_return co_await set_own_schedulable(action.schedulable, deadline);
  const auto node = peers_.node_named(*action.hostname);
  if (!node) co_return http_api::error_reply(node.error());
  const auto answer = co_await peers_.ask(*node, encode_action(action), deadline);
  co_return to_reply(answer, *action.hostname);
}

/// An agent that does not know of the loss may have been started after it, so it tells the other
/// agents all the same.
ActionReply ActionService::forget(const ForgetAction& action) {
  if (!herd_.nodes.named(action.hostname).empty()) {
    return http_api::error_reply(
        Error(errc::not_found, action.hostname + " is here, and not lost").at_field("hostname"));
  }
  bool is_awaited = false;
  herd_.events.host_forgotten.emit(action.hostname, is_awaited);
  const bool is_known = herd_.nodes.forget(action.hostname) || is_awaited;
  const bool saw_every_loss = herd_.clock.now() - herd_.started >= NodeTable::lost_for;
  if (!is_known && (saw_every_loss || herd_.nodes.nodes().size() == 1)) {
    const std::vector<std::string> lost = peers_.lost_hosts();
    return http_api::error_reply(
        Error(errc::not_found, "no host " + quote_json(action.hostname) + " is lost" +
                                   (lost.empty() ? "" : ", expected " + join(lost)))
            .at_field("hostname"));
  }
  const json body{{"hostname", action.hostname}, {"state", "forgotten"}, {"known_here", is_known}};
  herd_.bus.notify_all(std::string(topic_forgotten), dump_json(body));
  herd_.log->info("lost host forgotten host={}", loggable(action.hostname));
  return {200, body_envelope(herd_.settings.hostname, dump_json(body))};
}

asio::awaitable<ActionReply> ActionService::set_own_schedulable(bool schedulable,
                                                                TimePoint deadline) {
  const bool was_out = !std::exchange(herd_.own_status().schedulable, schedulable);
  if (schedulable) co_await moves_.uncordoned(was_out);
  herd_.log->info("this host is {}", schedulable ? "uncordoned" : "cordoned");
  StatusAction notice;
  notice.status = encode_status(herd_.own_status());
  std::vector<std::string> missing;
  const auto answers = co_await peers_.ask_all(encode_action(notice), deadline, bus::Lane::control);
  for (const NodeAnswer& answer : answers) {
    if (!answer.reply || answer.reply->status != 200) missing.push_back(answer.hostname);
  }
  const json body{{"hostname", herd_.settings.hostname},
                  {"in_pool", schedulable},
                  {"state", herd_.own_status().state()},
                  {"not_confirmed_by", missing}};
  ActionReply reply(200, body_envelope(herd_.settings.hostname, dump_json(body)));
  reply.record.node = herd_.settings.hostname;
  co_return reply;
}

}  // namespace dockherd::agent
