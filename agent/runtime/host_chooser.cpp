#include "agent/runtime/host_chooser.hpp"

#include <map>
#include <set>

#include "engine_api/herd/host_facts.hpp"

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
  Result<engine_api::HostChoice> choice = engine_api::HostChoice();
  if (finder_ == nullptr) {
    choice = choose_by_directory(rules);
  } else {
    choice = co_await finder_->find(std::move(rules), body, std::move(only_of), ties);
  }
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
  if (finder_ == nullptr || choice == nullptr || reply.status != 200) co_return;
  const auto warnings = co_await finder_->settle(*choice, reply.host);
  add_warnings(reply, warnings);
}

Result<engine_api::HostChoice> HostChooser::choose_by_directory(
    const placement::CreateRules& rules) const {
  engine_api::HostChoice choice;
  for (const engine_api::HerdNode& node : port_.nodes()) {
    choice.facts.push_back(engine_api::facts_of(node));
  }
  if (placement::needs_containers(rules)) add_containers(choice.facts);
  placement::FilterOutcome outcome = placement::filter_hosts(rules, choice.facts);
  if (outcome.fitting.empty()) return Error(errc::declined, placement::no_host_text(outcome));
  for (const std::size_t place : outcome.fitting) choice.eligible.push_back(choice.facts[place].id);
  for (const std::size_t place : outcome.preferred) {
    choice.preferred.push_back(choice.facts[place].id);
  }
  choice.refusals = std::move(outcome.refusals);
  return choice;
}

/// Adds the containers of each host with id and names, as the directory has them. Their labels are
/// not known here.
void HostChooser::add_containers(std::vector<placement::HostFacts>& hosts) const {
  std::map<NodeId, placement::HostFacts*> by_id;
  for (placement::HostFacts& host : hosts) {
    if (const auto id = NodeId::from_hex(host.id)) by_id[*id] = &host;
  }
  for (const auto& [id, owner] : herd_.directory.owners()) {
    const auto host = by_id.find(owner);
    if (host == by_id.end()) continue;
    placement::ContainerFacts container;
    container.id = id;
    container.names = herd_.directory.names_of(owner, id);
    host->second->containers.push_back(std::move(container));
  }
}

}  // namespace dockherd::agent
