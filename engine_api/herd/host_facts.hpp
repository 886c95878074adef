// What is known of a host without asking it, as the placement filter takes it.
#pragma once

#include "engine_api/herd/herd_port.hpp"
#include "placement/placement_filter.hpp"

namespace dockherd::engine_api {

/// Without its containers, images and volumes.
placement::HostFacts facts_of(const HerdNode& node);

/// The hosts that the constraints and whitelists allow; an error says why there is none.
Result<std::vector<HerdNode>> hosts_allowed(const placement::CreateRules& rules,
                                            const std::vector<HerdNode>& nodes);

}  // namespace dockherd::engine_api
