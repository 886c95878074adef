// Runs the system's own tools for nftables and WireGuard.
#pragma once

#include <string>
#include <vector>

#include "agent/privileged/requests.hpp"

namespace dockherd::agent {

/// Runs a program with `input` as its standard input, and waits for it. Returns what it has
/// written; an error has its complaint. No shell is involved.
Result<std::string> run_program(std::vector<std::string> command, const std::string& input = "");

/// Drops packets for the port that come from others than these hosts, and those that containers
/// send there: these would leave with their host's address.
Result<void> take_only_from(const TakeOnlyFrom& wanted);
/// The same when the hosts are reached by the tunnel: only what comes out of it is taken.
Result<void> take_only_from_tunnel(std::uint16_t port);

/// Refuses what comes from the bridges for these ports.
Result<void> close_to_bridges(const CloseToBridges& wanted);

/// Drops the packets beyond each limit. The kernel allows a burst of one second.
Result<void> limit_rates(const LimitRates& wanted);

}  // namespace dockherd::agent
