// What this host's firewall drops of the herd's packets. They are counted before and after all
// filters of other programs, and the difference is what these have dropped. Pure.
#pragma once

#include <string>
#include <vector>

#include "programs/net/requests.hpp"

namespace dockherd::net {

inline constexpr const char* counting_table = "inet dockherd_counts";

/// The contents of that table.
std::string counting_chains(const CountDropped& ports);

/// "KIND=PACKETS" for each kind of traffic of which any were dropped, from nft's list of the
/// counters. The kinds: "tunnel" (the UDP port between hosts), "agents" (their TCP ports), "inside"
/// (what comes out of the tunnel), "relay" (what goes back into it), "names" and "ports" (published
/// ones of other hosts).
std::vector<std::string> dropped_in(std::string_view counters);

/// Which program keeps this host's firewall, by nft's list of chains: "ufw", "firewalld",
/// "iptables", or "nftables:FAMILY:TABLE:INPUT:FORWARD" with the names of its chains.
std::string firewall_in(std::string_view chains);

/// Whether that list has the chains that Docker makes at its start, by iptables or by nftables.
bool has_dockers_rules(std::string_view chains);
inline constexpr const char* dockers_rules_are_gone = "docker=flushed";  ///< A word of the answer.

}  // namespace dockherd::net
