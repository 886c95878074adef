// The hosts of a herd whose traffic all goes through the tunnel. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace dockherd::config {

/// By hostname, the IP address at which others may call it; empty for a host that only calls out.
using TunnelHosts = std::map<std::string, std::string>;

inline constexpr std::size_t most_tunnel_hosts = 1'024;

/// A host's IPv4 address inside the tunnel. It follows from the name, so nobody has to give
/// addresses out.
std::string tunnel_address_of(std::string_view hostname);

/// Whether other hosts could call that address.
bool is_outside_address(const std::string& address);

/// Fails when there are too many, or when two names give one address, which is so for one herd of
/// 300 hosts in 1,500.
Result<void> check_tunnel_hosts(const TunnelHosts& hosts);

}  // namespace dockherd::config
