// DNS for containers that are only in internal networks. Pure.
//
// Docker's first fix for CVE-2024-29018 forwards none of their queries, not even to a server inside
// the network, so they never reach the agent. Before version 26, Docker leaves IPv6 servers in a
// container's resolv.conf, after its own. So the container gets the agent's address in IPv6
// notation as well, and its resolver tries that when Docker's server fails.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/network/own_networks.hpp"
#include "base/json_reader.hpp"

namespace dockherd::agent {

/// Whether any of a container's networks is not internal. `joined` is its NetworkSettings.Networks.
bool leads_outside(const json& joined, const std::vector<OwnNetwork>& networks);

/// Adds that second address to a create's body, if the agent is its DNS server, its herd-wide
/// networks are all internal, and the daemon needs it.
void add_fallback_dns_server(json& body, const std::vector<OwnNetwork>& networks,
                             std::string_view docker_version);

/// A warning if this container's lookups can fail because of all that; otherwise empty.
std::string internal_dns_warning(const json& inspection, const std::vector<OwnNetwork>& networks,
                                 std::string_view docker_version);

}  // namespace dockherd::agent
