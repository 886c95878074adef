// Which host runs the address hook. Pure.
#pragma once

#include "agent/state/node_table.hpp"
#include "agent/state/reschedule_rules.hpp"

namespace dockherd::agent {

/// True for the first host by name that has the program, on the larger side of a split.
inline bool has_hook_turn(const NodeStatus& own, const NodeTable& nodes,
                          const std::vector<std::string>& unreached, bool has_met_a_peer) {
  if (!own.has_address_hook || own.availability == Availability::undecided) return false;
  std::vector<std::string> present;
  for (const auto& [node, status] : nodes.nodes()) {
    if (status.has_address_hook && status.hostname < own.hostname) return false;
    present.push_back(status.hostname);
  }
  // A host that boots alone may have been forgotten meanwhile, so it wins no tie.
  return (unreached.empty() || has_met_a_peer) && may_reschedule(present, unreached);
}

}  // namespace dockherd::agent
