// The packet filters that the agent asks for, as nftables rules.
#pragma once

#include "programs/net/nft_tables.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::net {

/// Drops packets for the port that come from others than these hosts, and those that containers
/// send there: these would leave with their host's address.
Result<void> take_only_from(NftTables& rules, const TakeOnlyFrom& wanted);
/// The same when the hosts are reached by the tunnel: only what comes out of it is taken.
Result<void> take_only_from_tunnel(NftTables& rules, std::uint16_t port);

/// Refuses what comes from the bridges for these ports.
Result<void> close_to_bridges(NftTables& rules, const CloseToBridges& wanted);

/// Drops the packets beyond each limit. The kernel allows a burst of one second.
Result<void> limit_rates(NftTables& rules, const LimitRates& wanted);

/// For a tunnel that carries all traffic between hosts. Containers neither send into it nor reach
/// this host's address in it, but answer what comes for their published ports.
Result<void> keep_containers_out_of_mesh(NftTables& rules, std::uint16_t vxlan_port);

}  // namespace dockherd::net
