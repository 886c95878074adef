#include "agent/runtime/host_chooser.hpp"

#include <set>

namespace dockherd::agent {

namespace {

std::set<NodeId> nodes_in(const std::vector<std::string>& ids) {
  std::set<NodeId> nodes;
  for (const std::string& id : ids) {
    if (const auto node = NodeId::from_hex(id)) nodes.insert(*node);
  }
  return nodes;
}

}  // namespace

asio::awaitable<Result<void>> HostChooser::choose(BulkPlan& plan, placement::CreateRules rules,
                                                  json body, std::string only_of,
                                                  engine_api::Ties ties) {
  auto choice = co_await finder_.find(std::move(rules), body, std::move(only_of), ties);
  if (!choice) co_return choice.error();
  plan.eligible = nodes_in(choice->eligible);
  plan.preferred = nodes_in(choice->preferred);
  plan.preference = choice->preference;
  for (const auto& refusal : choice->refusals) {
    plan.reasons.push_back(refusal.host + ": " + refusal.reason);
    for (const NodeId& node : herd_.nodes.named(refusal.host)) {
      plan.not_eligible[node] = refusal.reason;
    }
  }
  plan.choice = std::make_shared<const engine_api::HostChoice>(*std::move(choice));
  co_return Result<void>();
}

asio::awaitable<void> HostChooser::settle(std::shared_ptr<const engine_api::HostChoice> choice,
                                          CreateReply& reply) {
  if (choice == nullptr || reply.status != 200) co_return;
  const auto warnings = co_await finder_.settle(*choice, reply.host);
  add_warnings(reply, warnings);
}

}  // namespace dockherd::agent
