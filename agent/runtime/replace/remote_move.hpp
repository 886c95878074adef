// Follows a move or an update that another agent carries out.
#pragma once

#include <functional>

#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// Asks the agent for the container's row in list-moves until the move has ended or is undecided,
/// and returns that row. `on_row` sees each row, and returns whether to keep waiting. Fails when
/// the agent is lost, or when `on_row` gives up.
asio::awaitable<Result<json>> follow_move(Herd& herd, NodeId agent, std::string container,
                                          std::function<bool(const json& row)> on_row);

}  // namespace dockherd::agent
