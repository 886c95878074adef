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

bool sees_all(const ListVerb& verb) {
  return !verb.user || verb.user->role != trust::Role::operator_;
}

}  // namespace

asio::awaitable<VerbReply> ClusterService::execute(std::string request, trust::Principal caller,
                                                   std::string key) {
  auto verb = decode_verb(request, VerbOrigin::client);
  if (!verb) co_return http_api::error_reply(verb.error());
  http_api::AuditEntry record = record_of(*verb);
  VerbReply reply =
      co_await carry_out(std::move(*verb), std::move(request), std::move(caller), std::move(key));
  reply.record = completed(std::move(record), reply);
  co_return reply;
}

asio::awaitable<VerbReply> ClusterService::carry_out(Verb verb, std::string request,
                                                     trust::Principal caller, std::string key) {
  if (auto may = may_ask(caller, verb); !may) co_return http_api::error_reply(may.error());
  if (auto* act = std::get_if<ContainerVerb>(&verb)) {
    if (!caller.name.empty()) act->user = caller;
    co_return co_await containers_.act(std::move(*act));
  }
  if (auto* bulk = std::get_if<CreateVerb>(&verb)) {
    if (bulk->key.empty() && !key.empty()) {
      if (auto checked = check_key(key, "Idempotency-Key"); !checked) {
        co_return http_api::error_reply(checked.error());
      }
      bulk->key = std::move(key);
    }
    co_return co_await creator_.create(std::move(*bulk), std::move(caller), std::move(request));
  }
  if (auto* lists = std::get_if<ListVerb>(&verb)) {
    if (!caller.name.empty()) lists->user = caller;
    co_return co_await list(std::move(*lists));
  }
  if (auto* pool = std::get_if<PoolVerb>(&verb)) co_return co_await set_pool(std::move(*pool));
  if (auto* move = std::get_if<MoveVerb>(&verb)) {
    if (!caller.name.empty()) move->user = caller;
    co_return co_await moves_.pass_on(std::move(*move));
  }
  if (auto* work = std::get_if<WorkVerb>(&verb))
    co_return co_await serve_work(std::move(*work), std::move(caller));
  if (const auto* lost = std::get_if<ForgetVerb>(&verb)) co_return forget(*lost);
  if (std::holds_alternative<WhoamiVerb>(verb)) co_return whoami(caller);
  if (std::holds_alternative<ListTemplatesVerb>(verb)) co_return list_templates();
  co_return co_await list_nodes(std::move(caller));
}

asio::awaitable<VerbReply> ClusterService::serve_work(WorkVerb verb, trust::Principal caller) {
  Result<json> answer = json();
  if (verb.action.ends_with("-settings")) {
    answer = settings_.serve(verb.action, verb.fields, caller);
  } else {
    answer = co_await workloads_.serve(std::move(verb), std::move(caller));
  }
  if (!answer) co_return http_api::error_reply(answer.error());
  co_return VerbReply(200, dump_json(*answer));
}

VerbReply ClusterService::whoami(const trust::Principal& caller) const {
  return {200, encode_whoami(caller, users_of(herd_).in_use(), herd_.settings.hostname)};
}

VerbReply ClusterService::list_templates() const {
  return {200, encode_templates(creator_.templates())};
}

asio::awaitable<VerbReply> ClusterService::list(ListVerb verb) {
  const TimePoint deadline = peers_.task_deadline();
  if (!verb.all && !verb.hostname) co_return co_await executor_.list(std::move(verb), deadline);
  if (verb.hostname) {
    const auto node = peers_.node_named(*verb.hostname);
    if (!node) co_return http_api::error_reply(node.error());
    const auto answer = co_await peers_.ask(*node, encode_verb(verb), deadline);
    co_return to_reply(answer, *verb.hostname);
  }
  // For callers who see all containers, nodes send their list only if it has changed since the last
  // request. Other lists are made for each request.
  const bool is_plain = !verb.images && verb.filters.empty() && sees_all(verb);
  if (is_plain) {
    const std::vector<NodeAnswer> answers = co_await whole_lists(deadline);
    const TimePoint now = herd_.clock.now();
    co_return lists_.merge(answers, herd_.nodes.lost(now), verb, herd_.settings.hostname, now);
  }
  const std::vector<NodeAnswer> answers = co_await peers_.ask_all(encode_verb(verb), deadline);
  const TimePoint now = herd_.clock.now();
  co_return merge_lists(answers, herd_.nodes.lost(now), verb, herd_.settings.hostname, now);
}

/// The containers of every node, by hostname. A node sends its list only if it has changed since
/// the last request.
asio::awaitable<std::vector<NodeAnswer>> ClusterService::whole_lists(TimePoint deadline) {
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
    ListVerb question;
    question.known = known.tag;
    NodeAnswer answer(node, herd_.hostname_of(node), Error(errc::timeout, ""));
    answer.reply = co_await peers_.ask(node, encode_verb(question), deadline);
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
SharedNames ClusterService::shared_names(const trust::Principal& caller) const {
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

asio::awaitable<VerbReply> ClusterService::list_nodes(trust::Principal caller) {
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
        co_await peers_.ask(node, encode_verb(NodeInfoVerb()), deadline, bus::Lane::control);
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

asio::awaitable<VerbReply> ClusterService::set_pool(PoolVerb verb) {
  const TimePoint deadline = peers_.task_deadline();
  if (!verb.hostname) co_return co_await set_own_pool(verb.in_pool, deadline);
  const auto node = peers_.node_named(*verb.hostname);
  if (!node) co_return http_api::error_reply(node.error());
  const auto answer = co_await peers_.ask(*node, encode_verb(verb), deadline);
  co_return to_reply(answer, *verb.hostname);
}

/// An agent that does not know of the loss may have been started after it, so it tells the other
/// agents all the same.
VerbReply ClusterService::forget(const ForgetVerb& verb) {
  if (!herd_.nodes.named(verb.hostname).empty()) {
    return http_api::error_reply(
        Error(errc::not_found, verb.hostname + " is here, and not lost").at_field("hostname"));
  }
  bool is_awaited = false;
  herd_.events.host_forgotten.emit(verb.hostname, is_awaited);
  const bool is_known = herd_.nodes.forget(verb.hostname) || is_awaited;
  const bool saw_every_loss = herd_.clock.now() - herd_.started >= NodeTable::lost_for;
  if (!is_known && (saw_every_loss || herd_.nodes.nodes().size() == 1)) {
    const std::vector<std::string> lost = peers_.lost_hosts();
    return http_api::error_reply(
        Error(errc::not_found, "no host " + quote_json(verb.hostname) + " is lost" +
                                   (lost.empty() ? "" : ", expected " + join(lost)))
            .at_field("hostname"));
  }
  const json body{{"hostname", verb.hostname}, {"state", "forgotten"}, {"known_here", is_known}};
  herd_.bus.notify_all(std::string(topic_forgotten), dump_json(body));
  herd_.log->info("lost host forgotten host={}", loggable(verb.hostname));
  return {200, body_envelope(herd_.settings.hostname, dump_json(body))};
}

asio::awaitable<VerbReply> ClusterService::set_own_pool(bool in_pool, TimePoint deadline) {
  const bool was_out = !std::exchange(herd_.own_status().in_pool, in_pool);
  if (in_pool) co_await moves_.entered_pool(was_out);
  herd_.log->info("this host {} the pool", in_pool ? "enters" : "leaves");
  StatusVerb notice;
  notice.status = encode_status(herd_.own_status());
  std::vector<std::string> missing;
  const auto answers = co_await peers_.ask_all(encode_verb(notice), deadline, bus::Lane::control);
  for (const NodeAnswer& answer : answers) {
    if (!answer.reply || answer.reply->status != 200) missing.push_back(answer.hostname);
  }
  const json body{{"hostname", herd_.settings.hostname},
                  {"in_pool", in_pool},
                  {"state", herd_.own_status().state()},
                  {"not_confirmed_by", missing}};
  VerbReply reply(200, body_envelope(herd_.settings.hostname, dump_json(body)));
  reply.record.node = herd_.settings.hostname;
  co_return reply;
}

}  // namespace dockherd::agent
