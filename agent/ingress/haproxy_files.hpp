// HAProxy's configuration and map for published ports, and what that for HTTP routes shares with
// it. All of it is understood by HAProxy 2.4, which Ubuntu 22.04 has. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include "agent/ingress/ingress_plan.hpp"

namespace dockherd::agent {

/// Where HAProxy finds its files and listens.
struct HaproxySettings {
  std::string directory;
  std::uint16_t ports_port = 0;  ///< Gets the connections to all published ports.
  std::uint16_t web_port = 0;
  std::uint16_t secure_port = 0;  ///< The same by TLS.
  std::uint16_t own_port = 0;     ///< Where other hosts' ingresses reach this host's containers.
  bool has_ipv6 = true;
  /// For so long a server is kept after its container: HAProxy before 3.0 may delete one whose last
  /// answer a slow client is still reading.
  std::chrono::seconds server_stays = std::chrono::hours(1);
};

inline constexpr const char* port_map_file = "ports.map";

using HaproxyMap = std::map<std::string, std::string>;

/// Keys and values of the map: "8080" is "10.77.1.5_80_v2". A port of several containers has a key
/// for each of its turns, "8080.0" to "8080.59".
HaproxyMap port_map(const IngressPlan& plan);
/// Further keys, for outside clients that the kernel has not given to a local container.
HaproxyMap remote_port_map(const IngressPlan& plan);

std::string ports_config(const HaproxySettings& settings);

/// The section "global" of the process with that name.
std::string global_section(const HaproxySettings& settings, const std::string& name);
/// One line for each version of IP, so that IPv4 clients are not seen as "::ffff:…".
std::string bind_lines(const HaproxySettings& settings, std::uint16_t port,
                       const std::string& options = "");

std::string map_text(const HaproxyMap& map);

/// The commands that turn the map in a running HAProxy from one into the other.
struct MapChanges {
  std::vector<std::string> writes, removals;
};
MapChanges map_changes(const std::string& file, const HaproxyMap& before, const HaproxyMap& after);

}  // namespace dockherd::agent
