// The links that dockherd-net makes: a VXLAN port on a Docker bridge for each network that other
// hosts have, too. All calls may be repeated: they change only what is not so yet.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/ip/network_v4.hpp>
#include <set>
#include "programs/net/netlink.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::net {

class Links {
 public:
  static Result<Links> open();

  Result<void> connect(const ConnectBridge& wanted);
  Result<void> disconnect(std::uint32_t vni);
  Result<std::vector<std::uint32_t>> connected();

  /// Makes WireGuard's link. False: this kernel has none.
  Result<bool> add_tunnel();
  bool has_tunnel() { return find(tunnel_name).has_value(); }
  /// Gives the tunnel its address and takes it into use.
  Result<void> use_tunnel(const IpAddress& address);

  Result<void> set_tunnel_mtu(std::uint32_t mtu);
  struct Bridge {
    std::uint32_t index = 0;
    std::string name;
    boost::asio::ip::network_v4 gateway;  ///< Its own address, with the length of its subnet.
    std::set<IpAddress> virtual_addresses;
  };
  /// The bridge that the network is connected to.
  Result<Bridge> bridge_of(std::uint32_t vni);
  /// Adds and removes addresses beside the gateway's, so that the bridge has these.
  Result<void> set_virtual_addresses(const Bridge& bridge, const std::set<IpAddress>& wanted);

  /// Has the host's NAT rules see the packets that cross the bridge. False if the kernel has not
  /// loaded br_netfilter.
  bool enable_netfilter(std::uint32_t bridge);
  /// Lets the bridge send a packet back to the container that it came from.
  void enable_hairpin(std::uint32_t bridge);

  /// The names of the bridges that have one of the host's own network cards.
  std::set<std::string> uplink_bridges();

  /// Whether a Docker bridge has the address.
  bool is_on_bridge(const IpAddress& address);

 private:
  struct Link {
    std::uint32_t index = 0;
    std::string name;
    std::string kind;  ///< "bridge", "vxlan"…
    std::string remark;
    std::uint32_t master = 0;  ///< The bridge's index; 0: it is on none.
    bool has_hairpin = false;
  };
  /// Who is behind a VXLAN port: the address of a record, or all zeros for "everybody".
  struct Neighbour {
    std::string record;
    IpAddress host;
  };

  explicit Links(Netlink netlink) : netlink_(std::move(netlink)) {}

  static Link read(const nlmsghdr& answer);
  std::optional<Link> find(std::string_view name);
  Result<void> add_port(const ConnectBridge& wanted, std::uint32_t bridge);
  Result<void> lead_to(std::uint32_t port, const ConnectBridge& wanted);
  std::vector<Neighbour> neighbours(std::uint32_t port);
  int change_neighbour(std::uint16_t type, std::uint16_t flags, std::uint32_t port,
                       const Neighbour& neighbour);
  int forget_records(std::uint32_t port);
  int change_bridge_port(std::uint32_t port, std::uint16_t attribute, std::string_view value);
  int remove(const Link& link);
  void remove_other_addresses(std::uint32_t link, const IpAddress& kept);

  Netlink netlink_;
};

}  // namespace dockherd::net
