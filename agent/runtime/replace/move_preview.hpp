// Dry runs: where this host's containers would go, and what that would cost.
#pragma once

#include "agent/runtime/replace/move_hosts.hpp"
#include "agent/runtime/replace/move_status.hpp"
#include "agent/runtime/replace/plan_reader.hpp"

namespace dockherd::agent {

/// Within what clients wait for an answer.
inline constexpr std::chrono::seconds longest_preview{55};

/// A row for each. Those of running containers have `fits`, too: the emptiest hosts that suit them.
/// Ends early when `enough` have a host, and need no interruption.
asio::awaitable<json> preview_moves(const Daemons& daemons, const PlanReader& plans,
                                    const MoveHosts& hosts, const StandbyPort& standbys,
                                    std::vector<MoveStatus> moves, std::int64_t enough);

}  // namespace dockherd::agent
