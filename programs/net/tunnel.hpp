// The encrypted tunnel between the herd's hosts: WireGuard in the kernel, or wireguard-go where the
// kernel has none. Both are set up by the tool `wg`.
#pragma once

#include <string>

#include "programs/net/links.hpp"
#include "programs/net/nft_tables.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::net {

/// Creates the tunnel's link, unless it is there.
Result<void> make_tunnel(Links& links);

/// Returns the public key. A tunnel that is there keeps its key.
Result<std::string> open_tunnel(Links& links, NftTables& rules, const OpenTunnel& wanted);

Result<void> set_tunnel_hosts(const SetTunnelHosts& wanted);

}  // namespace dockherd::net
