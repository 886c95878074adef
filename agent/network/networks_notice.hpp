// What agents tell each other about herd-wide networks: which of them a host has, and who
// is in them there. Values to text and back. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/error.hpp"

namespace dockherd::agent {

/// Notice to all agents; see bus/PROTOCOL.md.
inline constexpr std::string_view topic_networks = "networks";

struct LinkedNetwork {
  std::uint32_t vni = 0;
  std::string name;
  std::string gateway = {};  ///< The host's own address in it.

  bool operator==(const LinkedNetwork&) const = default;
};

/// A running container in a network.
struct Endpoint {
  std::string container;  ///< Its full id.
  std::uint32_t vni = 0;  ///< The network's.
  std::vector<std::string> names;
  std::string address;   ///< IPv4.
  std::string address6;  ///< Or empty.
  bool is_unhealthy = false;
  // These three never change for a container. Older agents do not know them, so no sum has them.
  std::string virtual_address = {};                ///< Of its service; or empty.
  std::vector<std::string> former_addresses = {};  ///< Of the containers that it has replaced.
  std::string project = {};                        ///< Its Compose project or stack; or empty.

  bool operator==(const Endpoint&) const = default;
};

using EndpointKey = std::pair<std::string, std::uint32_t>;  ///< Container, VNI.

/// All of a host, or what has changed there: {"all", "networks": [{"vni", "name", "gateway"}],
/// "gone": [vni], "endpoints": [{"id", "vni", "names", "address", "address6", "unhealthy",
/// "virtual", "former", "project"}], "left": [{"id", "vni"}], "sum"}.
struct NetworksNotice {
  bool all = false;
  std::vector<LinkedNetwork> networks;
  std::vector<std::uint32_t> gone;
  std::vector<Endpoint> endpoints;
  std::vector<EndpointKey> left;
  std::string sum;  ///< Of all that the host has after this change: see NetworkDirectory::sum().

  bool changes_nothing() const {
    return !all && networks.empty() && gone.empty() && endpoints.empty() && left.empty();
  }
  bool operator==(const NetworksNotice&) const = default;
};

std::string encode_networks(const NetworksNotice& notice);
/// Unknown members come from newer versions and are ignored; any other fault makes the whole notice
/// invalid.
Result<NetworksNotice> decode_networks(const std::string& text);

}  // namespace dockherd::agent
