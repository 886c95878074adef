// Copies a moving container's volumes. Docker reads and writes volumes only through a container, so
// each side has a carrier: one that mounts them all side by side, and never runs.
#pragma once

#include "agent/moving/host_daemon.hpp"
#include "agent/moving/move_plan.hpp"
#include "agent/moving/move_record.hpp"

namespace dockherd::agent {

/// The body that makes a volume like this one. `home` replaces its home label, unless it is empty.
json volume_like(const json& volume, const std::string& home);

/// Makes the volumes on the new host, and both carriers. An empty volume of the same name there is
/// replaced; any other is an error. `image`: the container's, as the new host knows it.
asio::awaitable<Result<void>> prepare_volumes(const HostDaemon& from, const HostDaemon& to,
                                              const MovePlan& plan, const MoveRecord& record,
                                              std::string image);

asio::awaitable<Result<void>> copy_volumes(const HostDaemon& from, const HostDaemon& to,
                                           const MoveRecord& record, std::uint64_t& bytes);

/// Fails when a prune has taken a copy, and Docker has made an empty volume in its place.
asio::awaitable<Result<void>> check_copies(const HostDaemon& to, const MoveRecord& record);

/// The home label in a volume's inspection.
std::string home_of_volume(const json& volume);

}  // namespace dockherd::agent
