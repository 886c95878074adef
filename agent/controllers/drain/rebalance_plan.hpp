// Which containers go where, so that hosts have about as many. Pure.
#pragma once

#include <map>
#include <string>

#include "base/json_path.hpp"
#include "config/rebalancing.hpp"

namespace dockherd::agent {

/// The number of tasks, by service and then by host.
using ReplicaCounts = std::map<std::string, std::map<std::string, std::int64_t>>;

/// `counts`: containers of the schedulable hosts. `candidates`: rows of dry runs. Returns those
/// that are to move, each with its `to`: always from the fullest host that has one, and the
/// cheapest first. A task only moves to a host that has fewer tasks of its service.
json plan_rebalance(std::map<std::string, std::int64_t> counts, const json& candidates,
                    const config::Rebalancing& bounds, ReplicaCounts replicas);

}  // namespace dockherd::agent
