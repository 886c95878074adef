// What the agent asks of dockherd-net, the program that may change this host's network. A request
// and its answer are a datagram each: words with a space between them. Pure.
//
// The program trusts nobody who asks. So decode_request() refuses everything that an agent has no
// need of: other bridges than Docker's, other hosts' ports below 1024, addresses of groups.
#pragma once

#include <boost/asio/ip/address.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/error.hpp"

namespace dockherd::net {

using IpAddress = boost::asio::ip::address;

/// VNIs from here on are the herd's. Docker's Swarm mode counts upwards from 4096.
inline constexpr std::uint32_t first_vni = 0x800000;
inline constexpr std::uint32_t last_vni = 0xffffff;
/// Hosts that one network may connect.
inline constexpr std::size_t most_linked_hosts = 1'024;
inline constexpr std::size_t longest_request = 192u << 10;
/// dockherd-net's own port for VXLAN inside the tunnel is the next one after the tunnel's.
inline constexpr std::uint16_t last_link_port = 65'534;

/// What happens to hosts that were named before and are not any more. An agent that has just
/// started does not know the hosts whose agents are away, and their containers may run.
enum class Unnamed { removed, kept };

/// Connects a Docker bridge with the same network on the other hosts.
struct ConnectBridge {
  std::string bridge;  ///< "br-" and 12 hexadecimal digits, as Docker names them.
  std::uint32_t vni = first_vni;
  std::uint16_t port = 0;  ///< UDP, of all hosts.
  IpAddress self;          ///< All addresses are of one version.
  std::vector<IpAddress> others;
  std::vector<IpAddress>
      gone;  ///< What was behind them is forgotten; so are they, unless among `others`.
  Unnamed unnamed = Unnamed::removed;

  bool operator==(const ConnectBridge&) const = default;
};

/// Removes this host's connection to that network.
struct Disconnect {
  std::uint32_t vni = first_vni;

  bool operator==(const Disconnect&) const = default;
};

/// Asks which networks are connected. The answer's words are their VNIs.
struct ListConnected {
  bool operator==(const ListConnected&) const = default;
};

/// From now on only these hosts' packets are taken on the port.
struct TakeOnlyFrom {
  std::uint16_t port = 0;
  std::vector<IpAddress> hosts;
  Unnamed unnamed = Unnamed::removed;

  bool operator==(const TakeOnlyFrom&) const = default;
};

/// Opens the encrypted tunnel between hosts if it is not open yet. The answer is its public key.
struct OpenTunnel {
  std::uint16_t port = 0;

  bool operator==(const OpenTunnel&) const = default;
};

/// IPv6, which the tunnel has inside, needs the first; the second is that of jumbo frames.
inline constexpr std::uint32_t smallest_tunnel_mtu = 1'280, largest_link_mtu = 9'000;

/// Sets the MTU of the tunnel, which must be open.
struct SetTunnelMtu {
  std::uint32_t mtu = smallest_tunnel_mtu;
  bool operator==(const SetTunnelMtu&) const = default;
};

struct TunnelHost {
  std::string key;  ///< WireGuard's public key in base64.
  IpAddress address;

  bool operator==(const TunnelHost&) const = default;
};

/// From now on the tunnel leads to these hosts.
struct SetTunnelHosts {
  std::uint16_t port = 0;
  std::vector<TunnelHost> hosts;
  Unnamed unnamed = Unnamed::removed;

  bool operator==(const SetTunnelHosts&) const = default;
};

/// Asks for a socket that gets what comes for port 53 of a Docker bridge's address; it comes with
/// the answer.
struct BindNames {
  bool is_tcp = false;
  IpAddress address;

  bool operator==(const BindNames&) const = default;
};

/// What a container asks of one name server goes to the agent instead. All are IPv4 addresses.
struct NameRedirect {
  IpAddress container, server, gateway;
  bool operator==(const NameRedirect&) const = default;
};

/// From now on these questions are redirected, and no others. It holds as long as an agent is
/// there.
struct RedirectNames {
  std::vector<NameRedirect> questions;
  bool operator==(const RedirectNames&) const = default;
};

/// What comes for a port of this host goes to another port of it.
struct Redirect {
  bool is_udp = false;
  bool also_ipv6 = false;
  std::uint16_t from = 0;
  std::uint16_t to = 0;
  bool is_private = false;  ///< Only from private addresses to private ones.
  /// It is a published port, by IPv6 too: see port_addresses. Its clients by IPv6 are refused while
  /// DOCKER-USER has rules for IPv4 alone.
  bool is_published = false;
  bool operator==(const Redirect&) const = default;
};

/// A connection by IPv6 to a published port arrives at an address of this /112, whose last 16 bits
/// are that port. All hosts have these addresses, and they never leave one.
inline constexpr std::string_view port_addresses = "fd64:6f63:6b68:6572:6400::";

/// From now on these ports are redirected, and no others: for containers of other hosts. The
/// answer's words are the ports that stay as they are, as a program of this host uses them:
/// "tcp:80". It holds as long as an agent is there.
struct RedirectPorts {
  std::vector<Redirect> ports;

  bool operator==(const RedirectPorts&) const = default;
};
inline constexpr std::size_t most_redirects = 4'096;

/// From now on containers on these bridges do not reach these TCP ports of any host, this one and
/// the others that are named. Those on other bridges do.
struct CloseToBridges {
  std::vector<std::uint16_t> ports;
  std::vector<std::string> bridges;
  std::vector<IpAddress> hosts;  ///< IPv4.

  bool operator==(const CloseToBridges&) const = default;
};

/// What one container may send, and receive, on this host's bridges.
struct RateLimit {
  std::uint32_t kilobits = 0;  ///< A second.
  std::vector<IpAddress>
      addresses;  ///< Not its MAC address: a user may choose another container's.

  bool operator==(const RateLimit&) const = default;
};

/// Nothing for other text, and for an address with a scope.
std::optional<IpAddress> plain_address(std::string_view word);

/// From now on these limits hold, and no others.
struct LimitRates {
  std::vector<RateLimit> limits;

  bool operator==(const LimitRates&) const = default;
};

struct MeshHost {
  IpAddress inside;                       ///< Its address in the tunnel.
  std::vector<std::string> keys;          ///< Public ones; several while the herd changes its key.
  std::optional<IpAddress> outside = {};  ///< Where it can be called; nothing: it only calls out.
  bool operator==(const MeshHost&) const = default;
};

/// Opens the tunnel for all traffic between hosts, the agents' own included. A host that cannot be
/// reached directly is reached by way of the first of `hosts` that can.
struct SetMesh {
  std::uint16_t port = 0;
  std::string private_key;
  IpAddress inside;
  std::vector<MeshHost> hosts;
  bool operator==(const SetMesh&) const = default;
};

/// A redirected port, and the container's address and port behind it.
struct GuardedPort {
  bool is_udp = false;
  std::uint16_t published = 0;
  IpAddress address;
  std::uint16_t port = 0;
  bool operator==(const GuardedPort&) const = default;
};

/// From now on the rules of the chain DOCKER-USER also decide about what is redirected to the local
/// ports from `first` to `last`. Where that fails, the answer's words say why.
struct GuardPorts {
  std::uint16_t first = 0, last = 0;
  std::vector<GuardedPort> ports;
  bool operator==(const GuardPorts&) const = default;
};

/// Asks how many packets for the herd this host's firewall has dropped: see firewall_report.
struct CountDropped {
  std::uint16_t network_port = 0;
  std::uint16_t ingress_port = 0;
  std::vector<std::uint16_t> agent_ports;  ///< TCP.
  bool operator==(const CountDropped&) const = default;
};

/// An address that the containers of a bridge reach other containers by. All are IPv4.
struct VirtualAddress {
  IpAddress address;
  /// Each new connection goes to one of them. Without any it is dropped, so its client tries again.
  std::vector<IpAddress> targets = {};

  bool operator==(const VirtualAddress&) const = default;
};

/// From now on the network's bridge on this host has these, and no others.
struct SetVirtualAddresses {
  std::uint32_t vni = first_vni;
  std::vector<VirtualAddress> addresses = {};

  bool operator==(const SetVirtualAddresses&) const = default;
};

/// A published port of a container on this host.
struct LocalPort {
  GuardedPort port;
  bool by_daemon = false;  ///< Docker serves this host's own clients.
  /// One in so many outside clients goes straight to the container; 0: none. The others are offered
  /// to the next entry, and then redirected.
  std::uint32_t one_in = 0;

  bool operator==(const LocalPort&) const = default;
};

/// What a proxy sends from one of the `gateways` to these ports arrives from unknown_client. The
/// answer has the word "direct" if clients can go straight to containers.
struct SetLocalPorts {
  std::vector<LocalPort> ports;
  std::vector<IpAddress> gateways;

  bool operator==(const SetLocalPorts&) const = default;
};
/// The IPv4 dummy address of RFC 7600. It is in none of the private ranges that servers trust.
inline constexpr std::string_view unknown_client = "192.0.0.8";

/// The far end of TCP connections, after any NAT on this host.
struct RemoteEnd {
  IpAddress address;       ///< IPv4.
  std::uint16_t port = 0;  ///< 0: any.

  bool operator==(const RemoteEnd&) const = default;
};

/// Resets the connections that this host and its containers have with these ends. The answer is
/// their number.
struct ResetConnections {
  /// Each connection only sends a packet, so that the far end can reset those that it has lost.
  bool only_probes = false;
  std::vector<RemoteEnd> ends = {};

  bool operator==(const ResetConnections&) const = default;
};

/// Drops the tunnel's session with a host. Its traffic is relayed until a new handshake succeeds.
struct DropSession {
  IpAddress inside;

  bool operator==(const DropSession&) const = default;
};

/// The answer has the tunnel addresses of the hosts without a handshake since their DropSession.
struct ListBrokenLinks {
  bool operator==(const ListBrokenLinks&) const = default;
};

/// Where questions to port 53 are answered.
inline constexpr std::uint16_t names_port = 7453;
/// For so many published UDP ports a firewall is opened, from the ingress's first port on.
inline constexpr std::uint16_t usual_udp_ports = 256;

using NetRequest =
    std::variant<ConnectBridge, Disconnect, ListConnected, TakeOnlyFrom, OpenTunnel, SetTunnelHosts,
                 BindNames, RedirectPorts, CloseToBridges, LimitRates, SetTunnelMtu, RedirectNames,
                 SetMesh, GuardPorts, CountDropped, SetVirtualAddresses, SetLocalPorts,
                 ResetConnections, DropSession, ListBrokenLinks>;

/// With this ending of a request's first word, hosts that are not named are kept.
inline constexpr std::string_view keeps_unnamed = "-also";

std::string encode_request(const NetRequest& request);
/// Fails with bad_request, which names the word at fault.
Result<NetRequest> decode_request(std::string_view text);

/// "ok WORD…" or "error TEXT".
std::string encode_answer(const Result<std::vector<std::string>>& answer);
/// An error has the code `declined`.
Result<std::vector<std::string>> decode_answer(std::string_view text);

/// The address that the host with this public key has inside the tunnel: it is made of the key, so
/// no two hosts have the same. Nothing when it is no key.
std::optional<IpAddress> address_in_tunnel(std::string_view key);

/// Whether it is an address that address_in_tunnel() gives, or one of tunnel_subnet.
bool is_in_tunnel(const IpAddress& address);

/// The names of what the program makes in the kernel: "dv80001f" and "dockherd0".
std::string vxlan_name(std::uint32_t vni);
std::optional<std::uint32_t> vni_of_vxlan(std::string_view name);
inline constexpr std::string_view tunnel_name = "dockherd0";

}  // namespace dockherd::net
