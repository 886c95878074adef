// What HAProxy is told: its configuration, and the map from published ports to containers. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "agent/ingress/ingress_plan.hpp"
#include "agent/ingress/web_slots.hpp"

namespace dockherd::agent {

/// Where HAProxy finds its files and listens.
struct HaproxySettings {
  std::string directory;
  std::uint16_t ports_port = 0;  ///< Gets the connections to all published ports.
  std::uint16_t web_port = 0;
  std::uint16_t secure_port = 0;  ///< The same by TLS.
  std::uint16_t own_port = 0;     ///< Where other hosts' ingresses reach this host's containers.
  bool has_ipv6 = true;
};

inline constexpr const char* port_map_file = "ports.map";
inline constexpr const char* web_map_file = "web.map";
inline constexpr const char* own_map_file = "own.map";
inline constexpr const char* certificates_directory = "certificates";

/// Keys and values of the map: "8080" is "10.77.1.5_80_v2". A port of several containers has a key
/// for each of its turns, "8080.0" to "8080.59".
std::map<std::string, std::string> port_map(const IngressPlan& plan);

std::string ports_config(const HaproxySettings& settings);

std::string web_config(const HaproxySettings& settings, const WebSlots& slots,
                       bool has_certificates, const std::set<std::string>& private_web = {});

/// From HTTP routes to the servers in that configuration.
std::string web_map(const std::map<std::string, WebSlots::Slots>& routes, std::string_view kind);

}  // namespace dockherd::agent
