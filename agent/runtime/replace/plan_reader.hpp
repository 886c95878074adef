// Asks this host's daemon for the facts of a move, and plans it.
#pragma once

#include "agent/runtime/replace/move_plan.hpp"
#include "agent/runtime/replace/move_status.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

asio::awaitable<Result<FileChanges>> changes_of(const HostDaemon& from, const json& inspection);

/// Fails, too, when the move's user could not create such a container. `containers`: the host's
/// list of all.
asio::awaitable<Result<MovePlan>> read_plan(const HostDaemon& from, const MoveStatus& move,
                                            std::string_view containers);

/// The same for the container, and after it for all that share volumes with it or with these, if
/// the move's options let them go together. The first plan has the volumes of all.
asio::awaitable<Result<std::vector<MovePlan>>> read_group(const HostDaemon& from,
                                                          const MoveStatus& move,
                                                          std::string_view containers);

void note_plan(MoveStatus& move, const MovePlan& plan);

/// "together with web, worker", for the group's member of that id.
std::string together_with(const std::vector<MovePlan>& group, const std::string& id);

}  // namespace dockherd::agent
