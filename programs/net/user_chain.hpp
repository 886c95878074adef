// A copy of iptables' chain DOCKER-USER for the input hook. Pure.
//
// Docker's published ports pass that chain as they are forwarded to a container. What a host serves
// for other hosts' containers goes to a local program instead, and would pass by it.
#pragma once

#include <string>

#include "programs/net/requests.hpp"

namespace dockherd::net {

/// In the table mangle, where the copy is reached from the chain INPUT.
inline constexpr const char* guard_chain = "DOCKHERD-PORTS";

/// Input for `iptables-restore --noflush` that copies DOCKER-USER and the chains that it leads to.
/// `saved` is the output of `iptables-save -t filter`. Empty when there is no rule that decides
/// anything.
std::string copy_user_chain(std::string_view saved, const GuardPorts& ports);

/// nftables chains around that copy. Rules in DOCKER-USER are written for packets that have the
/// container's address and port, so the first packet of a connection has these for as long as it is
/// in the copy.
std::string disguising_chains(const GuardPorts& ports);

}  // namespace dockherd::net
