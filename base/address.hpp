// Addresses as people write them in files and flags. Pure: no name is looked up.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dockherd {

/// A host and a port. IPv6 addresses are held without brackets.
struct HostPort {
  std::string host;
  std::uint16_t port = 0;

  /// "HOST:PORT", with brackets around an IPv6 address.
  std::string text() const;
  bool operator==(const HostPort&) const = default;
};

/// "ADDRESS:PORT", "ADDRESS" or ":PORT": the caller fills in a default for the missing part.
struct ListenAddress {
  std::optional<std::string> address;
  std::optional<std::uint16_t> port;
};

/// Which addresses are accepted: ZRE's beacons and mailboxes need IPv4.
enum class IpVersion { four, any };

/// A decimal number from 1 to 65535, without sign or space.
std::optional<std::uint16_t> parse_port(std::string_view text);

/// An IP address in its usual form; "localhost" is 127.0.0.1 and "*" is 0.0.0.0. Nothing for other
/// names.
std::optional<std::string> parse_ip(std::string_view text, IpVersion version);

/// Parses the forms of ListenAddress; the address is an IP address. A leading "tcp://" is allowed.
/// IPv6 needs brackets where a port follows.
std::optional<ListenAddress> parse_listen_address(std::string_view text, IpVersion version);

/// "HOST", "HOST:PORT" or "tcp://HOST:PORT", where HOST is a name, an IPv4 address or "[IPv6]".
std::optional<HostPort> parse_host_port(std::string_view text, std::uint16_t default_port);

/// Docker's default ports for TCP, without and with TLS.
inline constexpr std::uint16_t docker_port = 2375;
inline constexpr std::uint16_t docker_tls_port = 2376;

/// "unix:///PATH" or "tcp://HOST:PORT", returned in that form. A missing port is filled in.
std::optional<std::string> parse_docker_address(std::string_view text,
                                                std::uint16_t default_port = docker_port);

/// The addresses that hosts have inside the tunnel. They are from the reserved range 240.0.0.0/4,
/// so they collide with no LAN, no VPN and no Docker network.
inline constexpr std::string_view tunnel_subnet = "248.0.0.0/6";
inline constexpr std::uint32_t tunnel_subnet_start = 0xf800'0000, tunnel_subnet_bits = 6;

/// The IPv4 subnets that the Internet does not reach.
inline constexpr std::string_view private_subnets[] = {
    "10.0.0.0/8",    "100.64.0.0/10",  "127.0.0.0/8", "169.254.0.0/16",
    "172.16.0.0/12", "192.168.0.0/16", tunnel_subnet};

/// False for a private address of either version, and for anything but an address.
bool is_public_address(std::string_view address);

/// True for a loopback address, "localhost" and the interface "lo".
bool is_loopback(std::string_view host_or_interface);

}  // namespace dockherd
