// Evens out the hosts, on request or by itself.
#pragma once

#include "agent/runtime/replace/move_parts.hpp"

namespace dockherd::agent {

/// Plans and, unless it is a dry run, begins the moves. Returns their rows. `retries`: also
/// containers whose last move has failed.
asio::awaitable<Result<json>> rebalance(const MoveParts& parts, config::Rebalancing bounds,
                                        bool dry_run, bool retries);

/// As the settings say, for ever.
asio::awaitable<void> rebalance_at_intervals(const MoveParts& parts);

}  // namespace dockherd::agent
