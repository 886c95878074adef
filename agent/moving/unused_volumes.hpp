// What a drained host has besides its containers. Volumes that no container mounts move, networks
// that only this host has are created on the others, and what cannot go is named as a move that has
// failed.
#pragma once

#include <string>
#include <vector>

#include "agent/moving/host_daemon.hpp"
#include "agent/moving/move_plan.hpp"
#include "agent/moving/move_record.hpp"
#include "agent/moving/move_status.hpp"

namespace dockherd::agent {

MoveStatus volume_wish(const Herd& herd, const std::string& volume);

/// A move for each named volume that has data or its home here, and a failed one for the data of
/// each job and cluster, unless the drain is forced. Changes nothing.
asio::awaitable<Result<std::vector<MoveStatus>>> data_without_containers(const MoveParts& parts,
                                                                         bool is_forced);

/// Creates this host's networks on the hosts that lack them.
asio::awaitable<Result<void>> share_networks(const MoveParts& parts);

/// Fails when the volume's contents that count are another host's. Hosts that do not know the
/// volume get an empty one that names this host as its home: so if the move fails, and this host
/// never comes back, nobody gets an empty volume without a word.
asio::awaitable<Result<MovePlan>> plan_unused_volume(const MoveParts& parts, std::string name);

/// The arguments outlive the call.
asio::awaitable<Result<void>> copy_unused_volume(const HostDaemon& from, const HostDaemon& to,
                                                 const MovePlan& plan, const MoveRecord& record,
                                                 MoveProgress& progress);

}  // namespace dockherd::agent
