#include "engine_api/herd/host_facts.hpp"

namespace dockherd::engine_api {

placement::HostFacts facts_of(const HerdNode& node) {
  placement::HostFacts facts;
  facts.id = node.view.id;
  facts.name = node.view.name;
  facts.labels = node.view.labels;
  facts.operating_system = node.facts.operating_system;
  facts.os_type = node.facts.os_type;
  facts.architecture = node.facts.architecture;
  facts.kernel_version = node.facts.kernel_version;
  facts.storage_driver = node.facts.storage_driver;
  facts.schedulable = node.schedulable;
  facts.daemon_up = node.daemon_up;
  return facts;
}

Result<std::vector<HerdNode>> hosts_allowed(const placement::CreateRules& rules,
                                            const std::vector<HerdNode>& nodes) {
  std::vector<placement::HostFacts> facts;
  facts.reserve(nodes.size());
  for (const HerdNode& node : nodes) facts.push_back(facts_of(node));
  const placement::FilterOutcome outcome = placement::filter_hosts(rules, facts);
  if (outcome.fitting.empty()) {
    Error none(errc::docker_refused, placement::no_host_text(outcome));
    none.docker_status = 503;
    return none;
  }
  std::vector<HerdNode> allowed;
  allowed.reserve(outcome.fitting.size());
  for (const std::size_t index : outcome.fitting) allowed.push_back(nodes[index]);
  return allowed;
}

}  // namespace dockherd::engine_api
