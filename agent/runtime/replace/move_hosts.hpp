// Finds the hosts to which a container can move.
#pragma once

#include "agent/runtime/replace/move_plan.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

struct FittingHost {
  engine_api::HerdNode node;
  bool is_preferred = false;  ///< None of the container's wishes speaks against it.
};

/// Containers on their way, by hostname.
using Arrivals = std::map<std::string, std::size_t>;

/// The best first, one to sixteen. `named`: only this host, unless it is empty.
asio::awaitable<Result<std::vector<FittingHost>>> fitting_hosts(const MoveParts& parts,
                                                                const MovePlan& plan,
                                                                std::string named,
                                                                const Arrivals& arrivals);

/// The same for containers that go to one host. Each has room there by itself.
asio::awaitable<Result<std::vector<FittingHost>>> hosts_for_group(
    const MoveParts& parts, const std::vector<MovePlan>& plans, std::string named,
    const Arrivals& arrivals);

/// For a volume that no container mounts; may be none.
std::vector<FittingHost> hosts_for_volume(const MoveParts& parts, const std::string& named);

void rank_hosts(std::vector<FittingHost>& hosts, const Herd& herd, const Arrivals& arrivals);

}  // namespace dockherd::agent
