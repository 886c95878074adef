// Finds the host where a container has the containers that it speaks to by their names. A
// host-local network has the same name on all hosts, but each host has its own containers in it.
// Pure.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "placement/placement_filter.hpp"

namespace dockherd::placement {

/// Indices of hosts.
using Places = std::vector<std::size_t>;

/// The hosts in `among` that suit the container's neighbours. When its networks lead to all hosts,
/// the copies of a compose service go to different hosts, and everything else of a project to one.
/// Otherwise it is where the container reaches its neighbours: where most containers of its
/// compose project are that share a network with it; else where the project's volumes are; else
/// where most containers of its networks are; else one host for the whole project. Empty: any host.
Places places_of_neighbours(const CreateRules& rules, std::span<const HostFacts> hosts,
                            const Places& among);

/// The containers that it cannot reach from that host although they share a network: "network
/// proxy: nginx is on h2". One sentence for each network.
std::vector<std::string> out_of_reach(const CreateRules& rules, std::span<const HostFacts> hosts,
                                      const std::string& host_name);

}  // namespace dockherd::placement
