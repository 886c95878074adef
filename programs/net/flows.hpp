// The kernel's table of tracked connections (conntrack). It decides once for each flow where its
// packets go, and a UDP flow lasts as long as its sender goes on.
#pragma once

#include <cstdint>
#include <functional>
#include <set>

#include "base/error.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::net {

/// One direction of an IPv4 flow.
struct FlowTuple {
  IpAddress from, to;
  std::uint16_t from_port = 0, to_port = 0;
  std::uint8_t protocol = 0;
};

struct Flow {
  FlowTuple original, reply;  ///< Each as its sender writes it, before any NAT.
  std::string key;            ///< In the kernel's format; it names the flow in a deletion.
  bool is_closed = false;     ///< Both ends of a TCP connection are done with it.
};

Result<std::vector<Flow>> flows_where(const std::function<bool(const Flow&)>& is_wanted);
Result<void> forget_flows(const std::vector<Flow>& flows);

/// Deletes the UDP flows to these ports of this host, so that today's rules decide about their next
/// packets.
Result<void> forget_udp_flows(const std::set<std::uint16_t>& ports);
/// The same for those to any port of these addresses.
Result<void> forget_udp_flows_to(const std::set<IpAddress>& addresses);

}  // namespace dockherd::net
