// The herd-wide networks that this host's daemon has. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "engine_api/networks/network_span.hpp"
#include "engine_api/networks/served_names.hpp"

namespace dockherd::agent {

struct OwnNetwork {
  std::string id;  ///< The daemon's.
  std::string name;
  std::uint32_t vni = 0;
  std::string gateway;     ///< Its IPv4 address on this host.
  std::string subnet;      ///< Of all hosts: "10.77.0.0/16".
  std::string owner = {};  ///< The herd's user whose it is; empty: nobody's.
  bool is_internal = false;
  bool has_gateway = true;  ///< Its bridge has that address. Without it no names are served there.
  std::string range = {};   ///< From which this host's daemon gives addresses.
  std::int64_t mtu = 0;     ///< 0: Docker's default.
  engine_api::NetworkSpan span = {};

  /// The kernel's name of its bridge.
  std::string bridge() const { return "br-" + id.substr(0, 12); }
  bool operator==(const OwnNetwork&) const = default;
};

/// `list`: the answer to GET /networks. Networks that are host-local are left out.
Result<std::vector<OwnNetwork>> read_own_networks(std::string_view list);

/// What of a container's entry in the daemon's list matters to its endpoints: when this text is the
/// same as before, they are. Empty when it does not run, or is in none of the networks.
std::string endpoint_signature(std::string_view entry, const std::vector<OwnNetwork>& networks);

/// The name servers in a resolv.conf. Loopback ones cannot be reached from containers.
struct Resolvers {
  std::vector<std::string> reachable;
  std::vector<std::string> loopback;
  std::vector<std::string> all = {};  ///< In their order, as the host itself asks them.
  bool are_the_daemons = false;       ///< `reachable` is from the daemon's own setting.
  engine_api::ResolverDefaults defaults = {};
};
Resolvers read_resolvers(std::string_view resolv_conf);
/// A list in a daemon.json: "dns", "dns-opts" or "dns-search".
std::vector<std::string> read_daemons_list(std::string_view daemon_json, std::string_view key);

/// The subnets in a /proc/self/net/route that do not belong to Docker's networks.
std::vector<std::string> read_routes(std::string_view routes);

}  // namespace dockherd::agent
