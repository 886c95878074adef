#include "programs/net/flows.hpp"

#include <arpa/inet.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/rtnetlink.h>

#include <cstring>
#include <string>
#include <vector>

#include <functional>
#include "programs/net/netlink.hpp"

namespace dockherd::net {
namespace {

constexpr std::uint16_t conntrack_message = NFNL_SUBSYS_CTNETLINK << 8;

FlowTuple tuple_in(const nlattr& nest) {
  FlowTuple tuple;
  const auto read_address = [&tuple](const nlattr& value) {
    if (mnl_attr_get_type(&value) == CTA_IP_V4_SRC) tuple.from = address_in(value);
    if (mnl_attr_get_type(&value) == CTA_IP_V4_DST) tuple.to = address_in(value);
  };
  const auto read_protocol = [&tuple](const nlattr& value) {
    const auto type = mnl_attr_get_type(&value);
    if (type == CTA_PROTO_NUM) tuple.protocol = mnl_attr_get_u8(&value);
    if (type == CTA_PROTO_SRC_PORT) tuple.from_port = ntohs(mnl_attr_get_u16(&value));
    if (type == CTA_PROTO_DST_PORT) tuple.to_port = ntohs(mnl_attr_get_u16(&value));
  };
  for_each_attribute(nest, [&](const nlattr& part) {
    if (mnl_attr_get_type(&part) == CTA_TUPLE_IP) for_each_attribute(part, read_address);
    if (mnl_attr_get_type(&part) == CTA_TUPLE_PROTO) for_each_attribute(part, read_protocol);
  });
  return tuple;
}

bool is_closed_connection(const nlattr& protocol_info) {
  std::uint8_t state = TCP_CONNTRACK_NONE;
  for_each_attribute(protocol_info, [&state](const nlattr& protocol) {
    if (mnl_attr_get_type(&protocol) != CTA_PROTOINFO_TCP) return;
    for_each_attribute(protocol, [&state](const nlattr& value) {
      if (mnl_attr_get_type(&value) == CTA_PROTOINFO_TCP_STATE) state = mnl_attr_get_u8(&value);
    });
  });
  return state == TCP_CONNTRACK_TIME_WAIT || state == TCP_CONNTRACK_CLOSE;
}

Flow flow_in(const nlmsghdr& message) {
  Flow flow;
  for_each_attribute(message, sizeof(nfgenmsg), [&flow](const nlattr& attribute) {
    const auto type = mnl_attr_get_type(&attribute);
    if (type == CTA_PROTOINFO) flow.is_closed = is_closed_connection(attribute);
    if (type == CTA_TUPLE_REPLY) flow.reply = tuple_in(attribute);
    if (type != CTA_TUPLE_ORIG) return;
    flow.original = tuple_in(attribute);
    flow.key.assign(static_cast<const char*>(mnl_attr_get_payload(&attribute)),
                    mnl_attr_get_payload_len(&attribute));
  });
  return flow;
}

std::set<IpAddress> own_addresses() {
  std::set<IpAddress> found;
  auto netlink = Netlink::open();
  if (!netlink) return found;
  NetlinkMessage look(RTM_GETADDR, NLM_F_DUMP);
  look.body<ifaddrmsg>().ifa_family = AF_INET;
  netlink->ask(look, [&found](const nlmsghdr& answer) {
    for_each_attribute(answer, sizeof(ifaddrmsg), [&found](const nlattr& attribute) {
      if (mnl_attr_get_type(&attribute) == IFA_LOCAL) found.insert(address_in(attribute));
    });
  });
  return found;
}

Result<void> forget_udp_flows_if(const std::function<bool(const FlowTuple&)>& is_outdated) {
  const auto flows = flows_where([&](const Flow& flow) {
    return flow.original.protocol == IPPROTO_UDP && is_outdated(flow.original);
  });
  return flows ? forget_flows(*flows) : flows.error();
}

}  // namespace

Result<std::vector<Flow>> flows_where(const std::function<bool(const Flow&)>& is_wanted) {
  auto netlink = Netlink::open(NETLINK_NETFILTER);
  if (!netlink) return netlink.error();
  NetlinkMessage look(conntrack_message | IPCTNL_MSG_CT_GET, NLM_F_DUMP);
  look.body<nfgenmsg>().nfgen_family = AF_INET;
  std::vector<Flow> flows;
  const int error = netlink->ask(look, [&](const nlmsghdr& answer) {
    if (Flow flow = flow_in(answer); is_wanted(flow)) flows.push_back(std::move(flow));
  });
  if (error != 0) return Error(errc::declined, std::string("conntrack: ") + std::strerror(error));
  return flows;
}

Result<void> forget_flows(const std::vector<Flow>& flows) {
  auto netlink = Netlink::open(NETLINK_NETFILTER);
  if (!netlink) return netlink.error();
  for (const Flow& flow : flows) {
    NetlinkMessage removal(conntrack_message | IPCTNL_MSG_CT_DELETE, 0);
    removal.body<nfgenmsg>().nfgen_family = AF_INET;
    removal.put_bytes(CTA_TUPLE_ORIG | NLA_F_NESTED, flow.key);
    netlink->ask(removal);  // It may have ended meanwhile.
  }
  return {};
}

Result<void> forget_udp_flows(const std::set<std::uint16_t>& ports) {
  if (ports.empty()) return {};
  const std::set<IpAddress> own = own_addresses();
  return forget_udp_flows_if(
      [&](const FlowTuple& flow) { return ports.contains(flow.to_port) && own.contains(flow.to); });
}

Result<void> forget_udp_flows_to(const std::set<IpAddress>& addresses) {
  if (addresses.empty()) return {};
  return forget_udp_flows_if([&](const FlowTuple& flow) { return addresses.contains(flow.to); });
}

}  // namespace dockherd::net
