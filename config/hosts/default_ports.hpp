// The ports that a host uses unless it is configured otherwise.
#pragma once

#include <cstdint>

namespace dockherd::config {

inline constexpr std::uint16_t default_http_port = 8080;
inline constexpr std::uint16_t default_beacon_port = 5670;
inline constexpr std::uint16_t default_gossip_port = 5671;
inline constexpr std::uint16_t default_network_port = 7401;
inline constexpr std::uint16_t default_ingress_port = 7480;
inline constexpr std::uint16_t first_bus_port = 49152;

}  // namespace dockherd::config
