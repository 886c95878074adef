// Which way packets take to each host of the tunnel: straight there, or by way of a third host.
// Pure.
//
// A handshake needs packets in both directions, so both hosts of a pair come to the same opinion of
// whether they reach each other. Those that do not must agree on a relay, as WireGuard takes a
// packet only from the peer that it would send the answer to. Both begin with the first host of the
// same list that they reach, and keep a relay that works. While the other is silent, both try one
// after the other, by the clock.
#pragma once

#include <map>
#include <set>

#include "programs/net/requests.hpp"

namespace dockherd::net {

struct TunnelPeer {
  std::string endpoint;        ///< "203.0.113.10:7401"; empty: none.
  std::int64_t handshake = 0;  ///< Seconds since 1970; 0: never.
  std::set<std::string> allowed = {};
};
using TunnelPeers = std::map<std::string, TunnelPeer>;  ///< By public key.

/// Reads the output of `wg show LINK dump`.
TunnelPeers read_tunnel_peers(std::string_view dump);

struct MeshRoutes {
  std::vector<std::string> changes;  ///< Arguments of `wg set LINK`; none: all is as it should be.
  std::vector<IpAddress> watched;    ///< The hosts whose silence would change the routes.
};

/// `silent`: those of the watched hosts that do not answer.
MeshRoutes route_mesh(const SetMesh& wanted, const TunnelPeers& peers, std::int64_t now,
                      const std::set<IpAddress>& silent);

}  // namespace dockherd::net
