#include "agent/api/host_service.hpp"

#include <algorithm>
#include <cmath>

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

asio::awaitable<ActionReply> HostService::list(ListAction action) {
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
asio::awaitable<std::vector<NodeAnswer>> HostService::whole_lists(TimePoint deadline) {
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
  std::ranges::stable_sort(run->answers,
                           [](const auto& a, const auto& b) { return a.hostname < b.hostname; });
  co_return std::move(run->answers);
}

/// Operators get only the number of such names, because the names would reveal other users'
/// containers.
SharedNames HostService::shared_names(const trust::Principal& caller) const {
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

asio::awaitable<ActionReply> HostService::list_nodes(trust::Principal caller) {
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

ActionReply HostService::node_info() const {
  json more = json::object();
  if (const auto findings = findings_of(store_.health()); !findings.empty())
    more["store_findings"] = findings;
  if (const std::optional<DiskSpace> disk = machine_.space())
    more.update({{"disk_bytes", disk->bytes}, {"disk_free_bytes", disk->free_bytes}});
  if (const std::optional<MachineLoad> load = machine_.load())
    more["used_memory_bytes"] = load->memory_bytes;
  if (const std::optional<double> cpus = machine_.busy_cpus())
    more["used_cpus"] = std::round(*cpus * 100) / 100;
  if (more.empty()) return {200, executor_.node_info()};
  const std::string object = dump_json(more);
  return {200, with_members(executor_.node_info(), object.substr(1, object.size() - 2))};
}

asio::awaitable<ActionReply> HostService::set_schedulable(CordonAction action) {
  const TimePoint deadline = peers_.task_deadline();
  if (!action.hostname) co_return co_await set_own_schedulable(action.schedulable, deadline);
  const auto node = peers_.node_named(*action.hostname);
  if (!node) co_return http_api::error_reply(node.error());
  const auto answer = co_await peers_.ask(*node, encode_action(action), deadline);
  co_return to_reply(answer, *action.hostname);
}

/// An agent that does not know of the loss may have been started after it, so it tells the other
/// agents all the same.
ActionReply HostService::forget(const ForgetAction& action) {
  if (!herd_.nodes.named(action.hostname).empty()) {
    return http_api::error_reply(
        Error(errc::not_found, action.hostname + " is not lost").at_field("hostname"));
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
  const json body{{"hostname", action.hostname},
                  {"state", "forgotten"},
                  {"known_here", is_known},
                  {"listed", std::ranges::contains(herd_.listed_hosts, action.hostname)}};
  herd_.bus.notify_all(std::string(topic_forgotten), dump_json(body));
  herd_.log->info("lost host forgotten host={}", loggable(action.hostname));
  return {200, body_envelope(herd_.settings.hostname, dump_json(body))};
}

asio::awaitable<ActionReply> HostService::set_own_schedulable(bool schedulable,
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
