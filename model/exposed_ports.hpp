// Which ports and HTTP routes are reachable at which hosts, by the lists of hosts and
// containers. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/json_reader.hpp"

namespace dockherd::model {

using HostAddresses = std::map<std::string, std::string>;  ///< By hostname.

/// Whether `ip` stands for all addresses of a host, as daemons write it for a published port.
inline bool is_every_address(std::string_view ip) {
  return ip == "0.0.0.0" || ip == "::";
}

/// Reads them from the rows of list-nodes. Where a host's HTTP port listens on loopback only, its
/// address on the bus is taken.
HostAddresses addresses_in(const json& nodes);

struct ExposedPort {
  std::string port;  ///< "5432/tcp", or an HTTP route: "http://shop.example.org".
  std::string container, host, owner;
  std::int64_t container_port = 0;
  std::string only_at;      ///< The one address of its host that it is published on; else empty.
  bool is_private = false;  ///< Other hosts serve it within private networks only.
  std::vector<std::string> public_addresses =
      {};  ///< Where the Internet reaches it, unless a firewall is in the way.

  bool is_of_all_hosts() const { return only_at.empty() && !is_private; }
  /// Where it is served, in words.
  std::string reach() const;
};

/// `nodes` of list-nodes; `containers` of list-containers, with `dockerInstance`.
std::vector<ExposedPort> exposed_ports(const json& nodes, const json& containers);

/// The database that usually has this port; empty for any other.
std::string_view database_at(std::int64_t port);

}  // namespace dockherd::model
