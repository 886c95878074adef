// Asks the hosts for what a create's rules need to know, and for nothing else.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>
#include <vector>

#include "engine_api/herd/api_context.hpp"
#include "placement/create_rules.hpp"
#include "placement/placement_filter.hpp"

namespace dockherd::engine_api {

/// What filter_hosts() needs to know about every host. `only_of`: whose containers count; empty:
/// everybody's.
asio::awaitable<std::vector<placement::HostFacts>> find_facts(ApiContext& context,
                                                              placement::CreateRules rules,
                                                              std::string only_of);

/// Asks the hosts that have these volumes whether they have data in them. `facts` outlives the
/// call.
asio::awaitable<void> weigh_volumes(ApiContext& context, std::vector<placement::HostFacts>& facts,
                                    std::vector<std::string> volumes);

/// Docker's filters for the containers that the rules are about, to be asked for one after the
/// other. Nothing when the rules need to know all containers. Pure.
std::optional<std::vector<json>> container_filters(const placement::CreateRules& rules);

}  // namespace dockherd::engine_api
