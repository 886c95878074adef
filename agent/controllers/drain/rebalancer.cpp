#include "agent/controllers/drain/rebalancer.hpp"

#include "agent/actions/herd_client.hpp"
#include "agent/controllers/drain/move_lists.hpp"
#include "agent/controllers/drain/rebalance_plan.hpp"
#include "agent/runtime/replace/move_preview.hpp"
#include "agent/state/task_name.hpp"
#include "base/parallel.hpp"
#include "engine_api/herd/herd_turn.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t hosts_planned_at_once = 64;

using MoveOrders = std::vector<std::pair<std::string, MoveAction>>;  // Each with its host.

/// Dry-run requests for the fullest hosts.
MoveOrders calls_for_candidates(const std::map<std::string, std::int64_t>& counts,
                                const config::Rebalancing& bounds) {
  std::multimap<std::int64_t, std::string, std::greater<>> by_count;
  for (const auto& [host, count] : counts) by_count.emplace(count, host);
  MoveOrders orders;
  for (const auto& [count, host] : by_count) {
    if (orders.size() == hosts_planned_at_once ||
        count - by_count.rbegin()->first <= bounds.tolerance)
      break;
    MoveAction question;
    question.operation = MoveOperation::rebalance;
    question.subject = host;
    question.bounds = bounds;
    question.dry_run = true;
    orders.emplace_back(host, std::move(question));
  }
  return orders;
}

/// The rows of the hosts that answer.
asio::awaitable<json> ask_for_moves(Herd& herd, MoveOrders orders) {
  const auto rows = std::make_shared<json>(json::array());
  IndexedTask each = [&herd, orders, rows](std::size_t index) -> asio::awaitable<void> {
    const HerdClient peers(herd);
    const auto node = peers.node_named(orders[index].first);
    if (!node) co_return;
    const auto answer = co_await peers.ask(*node, encode_action(orders[index].second),
                                           herd.clock.now() + longest_preview);
    const auto told = parse_json(answer ? answer->body : "");
    if (!told) co_return;
    for (const json& row : member_at(*told, {"moves"}))
      if (row.is_object()) rows->push_back(row);
  };
  co_await for_each_index(herd.tasks, "rebalance", orders.size(), hosts_planned_at_once,
                          std::move(each));
  co_return std::move(*rows);
}

ReplicaCounts count_replicas(const Herd& herd, const json& candidates) {
  ReplicaCounts replicas;
  for (const json& row : candidates) {
    const std::string name = find_text(row, "name"), service(service_of_task_name(name));
    if (replicas.contains(service)) continue;
    for (const auto& [node, count] : herd.directory.replicas_of(name))
      replicas[service][herd.hostname_of(node)] = count;
  }
  return replicas;
}

}  // namespace

asio::awaitable<Result<json>> rebalance(Herd& herd, config::Rebalancing bounds, bool dry_run,
                                        bool retries) {
  const MoveAction question;
  const json known = co_await list_of_all(herd, question);
  std::set<std::string> failed;
  for (const json& move : known.at("moves")) {
    const std::string state = find_text(move, "state");
    if (state == "waiting" || state == "moving")
      co_return Error(errc::declined,
                      "containers are still moving: rebalance when the moves have finished");
    if (state == "failed" && !retries) failed.insert(find_text(move, "id"));
  }
  std::map<std::string, std::int64_t> counts;
  for (const auto& [node, count] : herd.schedulable_loads())
    counts[herd.hostname_of(node)] = static_cast<std::int64_t>(count);
  json candidates = co_await ask_for_moves(herd, calls_for_candidates(counts, bounds));
  for (json& row : candidates)
    if (failed.contains(find_text(row, "id"))) row.erase("fits");
  json plan =
      plan_rebalance(std::move(counts), candidates, bounds, count_replicas(herd, candidates));
  if (dry_run) co_return plan;
  MoveOrders orders;
  for (const json& row : plan) {
    MoveAction move;
    move.operation = MoveOperation::move;
    move.subject = find_text(row, "id");
    move.options.to = find_text(row, "to");
    move.options.interrupts = bounds.interrupts;
    orders.emplace_back(find_text(row, "from"), std::move(move));
  }
  co_return co_await ask_for_moves(herd, std::move(orders));
}

Rebalancer::Rebalancer(Herd& herd, engine_api::HerdPort& hosts, ControlLoop& loop)
    : herd_(herd), hosts_(hosts) {
  const Duration interval = herd.settings.rebalance_interval;
  if (interval <= Duration()) return;
  loop.add(
      "rebalance",
      [this, &loop, interval] {
        loop.begin("rebalance", take_turn());
        return interval;
      },
      interval);
}

asio::awaitable<Result<void>> Rebalancer::take_turn() {
  turn_.reset();
  if (herd_.stopping || !herd_.nodes.lost(herd_.clock.now()).empty()) co_return Result<void>();
  turn_ = co_await engine_api::try_turn(hosts_, herd_.clock, herd_.tasks, "rebalancing the herd");
  if (!turn_) co_return Result<void>();
  const auto begun = co_await rebalance(herd_, herd_.settings.rebalance, false, false);
  if (begun && !begun->empty()) herd_.log->info("rebalancing moves={}", begun->size());
  co_return Result<void>();
}

}  // namespace dockherd::agent
