// list-moves and list-warnings over all hosts.
#pragma once

#include "agent/actions/actions.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// The answer's member that has the rows.
inline const char* rows_key(const MoveAction& action) {
  return action.operation == MoveOperation::warnings ? "warnings" : "moves";
}

/// The rows of all hosts, and `missing`.
asio::awaitable<json> list_of_all(Herd& herd, MoveAction action);

}  // namespace dockherd::agent
