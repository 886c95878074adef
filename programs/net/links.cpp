#include "programs/net/links.hpp"

#include <linux/if.h>
#include <linux/if_addr.h>
#include <linux/if_link.h>
#include <linux/neighbour.h>
#include <linux/rtnetlink.h>

#include <cerrno>
#include <cstring>
#include <set>

#include <algorithm>
#include <map>
#include "base/address.hpp"

namespace dockherd::net {

namespace {

/// The port takes the longest packets that a network may have. Then the kernel (5.9 and later)
/// tells a container when a packet is too long for the way between hosts. With less it would drop
/// it in silence.
constexpr std::uint32_t port_mtu = largest_link_mtu;
const std::string everybody(6, '\0');
constexpr std::uint8_t tunnel_prefix_bits = 48;
/// Tells virtual addresses from those of others. Programs take it for the name of an interface, and
/// by its beginning for one of Docker's.
constexpr std::string_view virtual_address_label = "br-dockherd";

Error failed_at(const std::string& what, int number) {
  return {errc::declined, what + ": " + std::strerror(number)};
}

Result<void> done(const std::string& what, int number) {
  if (number != 0) return failed_at(what, number);
  return {};
}

/// A short dump is seldom interrupted, however many containers the host has.
void ask_for_kind(NetlinkMessage& dump, std::string_view kind) {
  dump.body<ifinfomsg>();
  nlattr* info = dump.begin_nest(IFLA_LINKINFO);
  dump.put(IFLA_INFO_KIND, kind);
  dump.end_nest(info);
}

/// What distinguishes a port that was created for the same hosts' addresses. It is seen in `ip
/// link`.
std::string remark_of(const ConnectBridge& wanted) {
  return "dockherd port " + std::to_string(wanted.port) + " from " + wanted.self.to_string();
}

}  // namespace

Result<Links> Links::open() {
  auto netlink = Netlink::open();
  if (!netlink) return netlink.error();
  return Links(std::move(*netlink));
}

Links::Link Links::read(const nlmsghdr& answer) {
  Link link;
  link.index = static_cast<std::uint32_t>(
      static_cast<const ifinfomsg*>(mnl_nlmsg_get_payload(&answer))->ifi_index);
  for_each_attribute(answer, sizeof(ifinfomsg), [&link](const nlattr& attribute) {
    const auto type = mnl_attr_get_type(&attribute);
    if (type == IFLA_IFNAME) link.name = mnl_attr_get_str(&attribute);
    if (type == IFLA_IFALIAS) link.remark = mnl_attr_get_str(&attribute);
    if (type == IFLA_MASTER) link.master = mnl_attr_get_u32(&attribute);
    if (type != IFLA_LINKINFO) return;
    for_each_attribute(attribute, [&link](const nlattr& about) {
      if (mnl_attr_get_type(&about) == IFLA_INFO_KIND) link.kind = mnl_attr_get_str(&about);
      if (mnl_attr_get_type(&about) != IFLA_INFO_SLAVE_DATA) return;
      for_each_attribute(about, [&link](const nlattr& setting) {
        if (mnl_attr_get_type(&setting) == IFLA_BRPORT_MODE)
          link.has_hairpin = mnl_attr_get_u8(&setting) != 0;
      });
    });
  });
  return link;
}

std::optional<Links::Link> Links::find(std::string_view name) {
  NetlinkMessage look(RTM_GETLINK, 0);
  look.body<ifinfomsg>();
  look.put(IFLA_IFNAME, name);
  std::optional<Link> found;
  netlink_.ask(look, [&found](const nlmsghdr& answer) { found = read(answer); });
  return found;
}

int Links::remove(const Link& link) {
  NetlinkMessage removal(RTM_DELLINK, 0);
  removal.body<ifinfomsg>().ifi_index = static_cast<int>(link.index);
  return netlink_.ask(removal);
}

Result<void> Links::connect(const ConnectBridge& wanted) {
  const auto bridge = find(wanted.bridge);
  if (!bridge || bridge->kind != "bridge") return failed_at(wanted.bridge, ENODEV);
  const std::string name = vxlan_name(wanted.vni);
  auto port = find(name);
  if (port && port->remark != remark_of(wanted)) {
    remove(*port);
    port.reset();
  }
  if (!port) {
    if (auto added = add_port(wanted, bridge->index); !added) return added;
    port = find(name);
    if (!port) return failed_at(name, ENODEV);
  }
  if (port->master != bridge->index) {  // dockerd has made the bridge again.
    NetlinkMessage change(RTM_NEWLINK, 0);
    auto& link = change.body<ifinfomsg>();
    link.ifi_index = static_cast<int>(port->index);
    link.ifi_flags = link.ifi_change = IFF_UP;
    change.put(IFLA_MASTER, bridge->index);
    if (const int error = netlink_.ask(change)) return failed_at(name, error);
  }
  enable_netfilter(bridge->index);
  if (!wanted.gone.empty()) {
    if (const int error = forget_records(port->index)) return failed_at(name, error);
  }
  return lead_to(port->index, wanted);
}

/// The bridge has a table of its own, beside the port's. A container that has come to this host and
/// sends nothing would be looked for behind the port.
int Links::forget_records(std::uint32_t port) {
  return change_bridge_port(port, IFLA_BRPORT_FLUSH, "");
}

int Links::change_bridge_port(std::uint32_t port, std::uint16_t attribute, std::string_view value) {
  NetlinkMessage change(RTM_NEWLINK, 0);
  change.body<ifinfomsg>().ifi_index = static_cast<int>(port);
  nlattr* info = change.begin_nest(IFLA_LINKINFO);
  nlattr* data = change.begin_nest(IFLA_INFO_SLAVE_DATA);
  change.put_bytes(attribute, value);
  change.end_nest(data);
  change.end_nest(info);
  return netlink_.ask(change);
}

Result<void> Links::add_port(const ConnectBridge& wanted, std::uint32_t bridge) {
  const std::string name = vxlan_name(wanted.vni);
  NetlinkMessage addition(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL);
  auto& link = addition.body<ifinfomsg>();
  link.ifi_flags = link.ifi_change = IFF_UP;
  addition.put(IFLA_IFNAME, name);
  addition.put(IFLA_MTU, port_mtu);
  addition.put(IFLA_MASTER, bridge);
  nlattr* info = addition.begin_nest(IFLA_LINKINFO);
  addition.put(IFLA_INFO_KIND, "vxlan");
  nlattr* data = addition.begin_nest(IFLA_INFO_DATA);
  addition.put(IFLA_VXLAN_ID, wanted.vni);
  addition.put(wanted.self.is_v4() ? IFLA_VXLAN_LOCAL : IFLA_VXLAN_LOCAL6, wanted.self);
  addition.put_port(IFLA_VXLAN_PORT, wanted.port);
  addition.end_nest(data);
  addition.end_nest(info);
  if (const int error = netlink_.ask(addition)) return failed_at("VXLAN " + name, error);
  const auto made = find(name);
  if (!made) return failed_at(name, ENODEV);
  NetlinkMessage note(RTM_NEWLINK, 0);
  note.body<ifinfomsg>().ifi_index = static_cast<int>(made->index);
  note.put(IFLA_IFALIAS, remark_of(wanted));
  return done(name, netlink_.ask(note));
}

std::vector<Links::Neighbour> Links::neighbours(std::uint32_t port) {
  NetlinkMessage look(RTM_GETNEIGH, NLM_F_DUMP);
  // The kernel takes a link's header here and leaves out the other links' neighbours.
  auto& of = look.body<ifinfomsg>();
  of.ifi_family = PF_BRIDGE;
  of.ifi_index = static_cast<int>(port);
  std::vector<Neighbour> found;
  netlink_.ask(look, [&found, port](const nlmsghdr& answer) {
    const auto& entry = *static_cast<const ndmsg*>(mnl_nlmsg_get_payload(&answer));
    if (entry.ndm_ifindex != static_cast<int>(port)) return;
    Neighbour neighbour;
    for_each_attribute(answer, sizeof(ndmsg), [&neighbour](const nlattr& attribute) {
      const auto type = mnl_attr_get_type(&attribute);
      if (type == NDA_DST) neighbour.host = address_in(attribute);
      if (type != NDA_LLADDR) return;
      neighbour.record.assign(static_cast<const char*>(mnl_attr_get_payload(&attribute)),
                              mnl_attr_get_payload_len(&attribute));
    });
    if (!neighbour.host.is_unspecified()) found.push_back(std::move(neighbour));
  });
  return found;
}

int Links::change_neighbour(std::uint16_t type, std::uint16_t flags, std::uint32_t port,
                            const Neighbour& neighbour) {
  NetlinkMessage change(type, flags);
  auto& entry = change.body<ndmsg>();
  entry.ndm_family = AF_BRIDGE;
  entry.ndm_ifindex = static_cast<int>(port);
  entry.ndm_state = NUD_NOARP | NUD_PERMANENT;
  entry.ndm_flags = NTF_SELF;
  change.put_bytes(NDA_LLADDR, neighbour.record);
  change.put(NDA_DST, neighbour.host);
  return netlink_.ask(change);
}

/// Frames for everybody go to each of the others. What was learnt to be behind a host that is
/// removed is forgotten, or it would be looked for there for five more minutes.
Result<void> Links::lead_to(std::uint32_t port, const ConnectBridge& wanted) {
  std::set<IpAddress> missing(wanted.others.begin(), wanted.others.end());
  const std::set<IpAddress> named = missing;
  const std::set<IpAddress> gone(wanted.gone.begin(), wanted.gone.end());
  for (const Neighbour& known : neighbours(port)) {
    if (!named.contains(known.host)) {
      if (wanted.unnamed == Unnamed::kept && !gone.contains(known.host)) continue;
      change_neighbour(RTM_DELNEIGH, 0, port, known);
    } else if (known.record == everybody) {
      missing.erase(known.host);
    } else if (gone.contains(known.host)) {
      change_neighbour(RTM_DELNEIGH, 0, port, known);
    }
  }
  for (const IpAddress& host : missing) {
    const int error =
        change_neighbour(RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_APPEND, port, {everybody, host});
    if (error != 0 && error != EEXIST) return failed_at(host.to_string(), error);
  }
  return {};
}

Result<void> Links::disconnect(std::uint32_t vni) {
  const auto port = find(vxlan_name(vni));
  if (!port) return {};
  return done(port->name, remove(*port));
}

Result<std::vector<std::uint32_t>> Links::connected() {
  NetlinkMessage look(RTM_GETLINK, NLM_F_DUMP);
  ask_for_kind(look, "vxlan");
  std::vector<std::uint32_t> found;
  const int error = netlink_.ask(look, [&found](const nlmsghdr& answer) {
    const Link link = read(answer);
    const auto vni = vni_of_vxlan(link.name);
    if (vni && link.kind == "vxlan") found.push_back(*vni);
  });
  if (error != 0) return failed_at("links", error);
  return found;
}

Result<bool> Links::add_tunnel() {
  NetlinkMessage addition(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL);
  addition.body<ifinfomsg>();
  addition.put(IFLA_IFNAME, tunnel_name);
  nlattr* info = addition.begin_nest(IFLA_LINKINFO);
  addition.put(IFLA_INFO_KIND, "wireguard");
  addition.end_nest(info);
  const int error = netlink_.ask(addition);
  if (error == EOPNOTSUPP) return false;
  if (error != 0 && error != EEXIST) return failed_at("WireGuard", error);
  return true;
}

/// A host that was renamed has another address, and the kernel would go on sending from the first.
void Links::remove_other_addresses(std::uint32_t link, const IpAddress& kept) {
  NetlinkMessage look(RTM_GETADDR, NLM_F_DUMP);
  look.body<ifaddrmsg>().ifa_family = AF_INET;
  netlink_.ask(look, [&](const nlmsghdr& answer) {
    const auto& of = *static_cast<const ifaddrmsg*>(mnl_nlmsg_get_payload(&answer));
    for_each_attribute(answer, sizeof(ifaddrmsg), [&](const nlattr& attribute) {
      if (of.ifa_index != link || mnl_attr_get_type(&attribute) != IFA_LOCAL ||
          address_in(attribute) == kept)
        return;
      NetlinkMessage removal(RTM_DELADDR, 0);
      removal.body<ifaddrmsg>() = of;
      removal.put(IFA_LOCAL, address_in(attribute));
      netlink_.ask(removal);
    });
  });
}

Result<void> Links::use_tunnel(const IpAddress& address) {
  const auto tunnel = find(tunnel_name);
  if (!tunnel) return failed_at(std::string(tunnel_name), ENODEV);
  NetlinkMessage up(RTM_NEWLINK, 0);
  auto& link = up.body<ifinfomsg>();
  link.ifi_index = static_cast<int>(tunnel->index);
  link.ifi_flags = link.ifi_change = IFF_UP;
  if (const int error = netlink_.ask(up)) return failed_at(tunnel->name, error);
  if (address.is_v4()) remove_other_addresses(tunnel->index, address);
  NetlinkMessage addition(RTM_NEWADDR, NLM_F_CREATE | NLM_F_REPLACE);
  auto& own = addition.body<ifaddrmsg>();
  own.ifa_family = address.is_v4() ? AF_INET : AF_INET6;
  own.ifa_prefixlen = address.is_v4() ? tunnel_subnet_bits : tunnel_prefix_bits;
  own.ifa_flags = IFA_F_NODAD;
  own.ifa_index = tunnel->index;
  addition.put(IFA_LOCAL, address);
  const int error = netlink_.ask(addition);
  return done(
      address.is_v4() ? "the tunnel's address" : "the tunnel's address (is IPv6 switched off?)",
      error);
}

Result<void> Links::set_tunnel_mtu(std::uint32_t mtu) {
  const auto tunnel = find(tunnel_name);
  if (!tunnel) return {};  // The agent has only asked whether this program knows of MTUs.
  NetlinkMessage change(RTM_NEWLINK, 0);
  change.body<ifinfomsg>().ifi_index = static_cast<int>(tunnel->index);
  change.put(IFLA_MTU, mtu);
  return done("the tunnel's MTU", netlink_.ask(change));
}

Result<Links::Bridge> Links::bridge_of(std::uint32_t vni) {
  const auto port = find(vxlan_name(vni));
  Bridge bridge;
  bridge.index = port ? port->master : 0;
  NetlinkMessage look(RTM_GETADDR, NLM_F_DUMP);
  look.body<ifaddrmsg>().ifa_family = AF_INET;
  netlink_.ask(look, [&bridge](const nlmsghdr& answer) {
    const auto& of = *static_cast<const ifaddrmsg*>(mnl_nlmsg_get_payload(&answer));
    if (of.ifa_index != bridge.index) return;
    IpAddress address;
    std::string label;
    for_each_attribute(answer, sizeof(ifaddrmsg), [&](const nlattr& attribute) {
      if (mnl_attr_get_type(&attribute) == IFA_LOCAL) address = address_in(attribute);
      if (mnl_attr_get_type(&attribute) == IFA_LABEL) label = mnl_attr_get_str(&attribute);
    });
    if (label == virtual_address_label) {
      bridge.virtual_addresses.insert(address);
    } else if (bridge.name.empty()) {
      bridge.name = label;
      bridge.gateway = {address.to_v4(), of.ifa_prefixlen};
    }
  });
  if (bridge.name.empty()) return failed_at("the bridge of " + vxlan_name(vni), ENODEV);
  return bridge;
}

Result<void> Links::set_virtual_addresses(const Bridge& bridge, const std::set<IpAddress>& wanted) {
  std::vector<IpAddress> changing;
  std::ranges::set_symmetric_difference(bridge.virtual_addresses, wanted,
                                        std::back_inserter(changing));
  for (const IpAddress& address : changing) {
    const bool is_new = wanted.contains(address);
    NetlinkMessage change(is_new ? RTM_NEWADDR : RTM_DELADDR, is_new ? NLM_F_CREATE : 0);
    auto& own = change.body<ifaddrmsg>();
    own.ifa_family = AF_INET;
    own.ifa_prefixlen = static_cast<std::uint8_t>(bridge.gateway.prefix_length());
    own.ifa_index = bridge.index;
    change.put(IFA_LOCAL, address);
    change.put(IFA_LABEL, virtual_address_label);
    if (const int error = netlink_.ask(change)) return failed_at(address.to_string(), error);
  }
  return {};
}

bool Links::enable_netfilter(std::uint32_t bridge) {
  if (::access("/proc/sys/net/bridge", F_OK) != 0) return false;
  const char* const setting = std::getenv("DOCKHERD_BRIDGE_NETFILTER");
  const bool is_wanted = setting == nullptr || std::string_view(setting) != "off";
  NetlinkMessage change(RTM_NEWLINK, 0);
  change.body<ifinfomsg>().ifi_index = static_cast<int>(bridge);
  nlattr* info = change.begin_nest(IFLA_LINKINFO);
  change.put(IFLA_INFO_KIND, "bridge");
  nlattr* data = change.begin_nest(IFLA_INFO_DATA);
  change.put_bytes(IFLA_BR_NF_CALL_IPTABLES, std::string(1, is_wanted ? '\1' : '\0'));
  change.end_nest(data);
  change.end_nest(info);
  return netlink_.ask(change) == 0 && is_wanted;
}

void Links::enable_hairpin(std::uint32_t bridge) {
  NetlinkMessage look(RTM_GETLINK, NLM_F_DUMP);
  ask_for_kind(look, "veth");
  look.put(IFLA_MASTER, bridge);
  std::vector<std::uint32_t> ports;
  netlink_.ask(look, [&](const nlmsghdr& answer) {
    const Link link = read(answer);
    if (link.kind == "veth" && link.master == bridge && !link.has_hairpin)
      ports.push_back(link.index);
  });
  for (const std::uint32_t port : ports)
    change_bridge_port(port, IFLA_BRPORT_MODE, "\1");  // It may be gone by now.
}

std::set<std::string> Links::uplink_bridges() {
  NetlinkMessage look(RTM_GETLINK, NLM_F_DUMP);
  look.body<ifinfomsg>();
  std::map<std::uint32_t, std::string> bridges;
  std::set<std::uint32_t> masters;
  netlink_.ask(look, [&](const nlmsghdr& answer) {
    const Link link = read(answer);
    if (link.kind == "bridge") bridges[link.index] = link.name;
    if (link.kind != "veth" && link.kind != "vxlan") masters.insert(link.master);
  });
  std::set<std::string> names;
  for (const auto& [index, name] : bridges) {
    if (masters.contains(index)) names.insert(name);
  }
  return names;
}

bool Links::is_on_bridge(const IpAddress& address) {
  std::set<std::uint32_t> bridges;
  NetlinkMessage links(RTM_GETLINK, NLM_F_DUMP);
  ask_for_kind(links, "bridge");
  netlink_.ask(links, [&bridges](const nlmsghdr& answer) {
    const Link link = read(answer);
    if (link.kind == "bridge" && link.name.starts_with("br-")) bridges.insert(link.index);
  });
  NetlinkMessage addresses(RTM_GETADDR, NLM_F_DUMP);
  addresses.body<ifaddrmsg>().ifa_family = AF_INET;
  bool found = false;
  netlink_.ask(addresses, [&](const nlmsghdr& answer) {
    const auto& of = *static_cast<const ifaddrmsg*>(mnl_nlmsg_get_payload(&answer));
    for_each_attribute(answer, sizeof(ifaddrmsg), [&](const nlattr& attribute) {
      const bool is_local = mnl_attr_get_type(&attribute) == IFA_LOCAL;
      if (is_local && address_in(attribute) == address) {
        found = found || bridges.contains(of.ifa_index);
      }
    });
  });
  return found;
}

}  // namespace dockherd::net
