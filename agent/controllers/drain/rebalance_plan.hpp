// Which containers go where, so that hosts have about as many. Pure.
#pragma once

#include <map>
#include <string>

#include "base/json_path.hpp"
#include "config/rebalancing.hpp"

namespace dockherd::agent {

/// `counts`: containers of the schedulable hosts. `candidates`: rows of dry runs. Returns those
/// that are to move, each with its `to`: always from the fullest host that has one, and the
/// cheapest first.
json plan_rebalance(std::map<std::string, std::int64_t> counts, const json& candidates,
                    const config::Rebalancing& bounds);

}  // namespace dockherd::agent
