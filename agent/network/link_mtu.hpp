// How long the packets of a network may be, so that they fit the link between hosts.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agent/network/own_networks.hpp"

namespace dockherd::agent {

/// Of a network that sets none.
inline constexpr std::int64_t dockers_mtu = 1'500;

/// The MTU of this host's interface with that IPv4 address; Ethernet's when there is none.
std::int64_t mtu_at(const std::string& address);

/// What is left of a link's MTU for containers. Pure.
std::int64_t network_mtu_on(std::int64_t link, bool is_encrypted);

/// The tunnel's MTU on that link. It is larger than the link allows when a network has set such an
/// MTU: WireGuard's packets can be fragmented, and those of VXLAN inside it cannot. Pure.
std::int64_t tunnel_mtu_on(std::int64_t link, const std::vector<OwnNetwork>& networks);

}  // namespace dockherd::agent
