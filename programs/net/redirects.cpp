#include "programs/net/redirects.hpp"

#include <arpa/inet.h>
#include <linux/inet_diag.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <cstdio>
#include <cstring>
#include <set>

#include <algorithm>
#include "base/address.hpp"
#include "base/hex.hpp"
#include "base/text.hpp"
#include "programs/net/flows.hpp"
#include "programs/net/programs.hpp"

namespace dockherd::net {

namespace {

using Port = std::pair<bool, std::uint16_t>;  // Whether it is UDP's.

constexpr const char* ports_table = "inet dockherd_ports";

/// The ports on which programs of this host wait for others.
Result<std::set<Port>> ports_in_use() {
  auto netlink = Netlink::open(NETLINK_SOCK_DIAG);
  if (!netlink) return netlink.error();
  std::set<Port> ports;
  for (const bool is_udp : {false, true}) {
    for (const int family : {AF_INET, AF_INET6}) {
      NetlinkMessage look(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP);
      auto& wanted = look.body<inet_diag_req_v2>();
      wanted.sdiag_family = static_cast<std::uint8_t>(family);
      wanted.sdiag_protocol = is_udp ? IPPROTO_UDP : IPPROTO_TCP;
      // The kernel calls a UDP socket closed that takes from everybody.
      wanted.idiag_states = 1u << (is_udp ? TCP_CLOSE : TCP_LISTEN);
      const int error = netlink->ask(look, [&ports, is_udp](const nlmsghdr& answer) {
        const auto& found = *static_cast<const inet_diag_msg*>(mnl_nlmsg_get_payload(&answer));
        ports.emplace(is_udp, ntohs(found.id.idiag_sport));
      });
      if (error != 0) {
        return Error(errc::declined, std::string("ports in use: ") + std::strerror(error));
      }
    }
  }
  return ports;
}

bool has_port_address(const Redirect& port) {
  return port.is_published && port.also_ipv6 && !port.is_udp;
}

std::string rule_for_port_addresses(const std::vector<Redirect>& ports) {
  std::vector<std::string> elements;
  for (const Redirect& each : ports) {
    if (has_port_address(each))
      elements.push_back(std::to_string(each.from) + " : " + std::string(port_addresses) +
                         hex_of(std::uint64_t{each.from}).substr(12) + " . " +
                         std::to_string(each.to));
  }
  if (elements.empty()) return "";
  return "    meta nfproto ipv6 meta l4proto tcp fib daddr type local dnat ip6 addr . port to tcp "
         "dport map { " +
         join(elements) + " }\n";
}

/// The route stays, as it does no harm. Without it only clients by IPv6 are refused.
void route_port_addresses() {
  auto netlink = Netlink::open();
  if (!netlink) return complain_of(netlink.error().message);
  NetlinkMessage message(RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE);
  auto& route = message.body<rtmsg>();
  route.rtm_family = AF_INET6;
  route.rtm_dst_len = 112;
  route.rtm_table = RT_TABLE_LOCAL;
  route.rtm_protocol = RTPROT_STATIC;
  route.rtm_type = RTN_LOCAL;
  message.put(RTA_DST, plain_address(port_addresses).value_or(IpAddress()));
  message.put(RTA_OIF, ::if_nametoindex("lo"));
  if (const int error = netlink->ask(message); error != 0)
    complain_of(std::string("the route for published ports by IPv6: ") + std::strerror(error));
}

/// A rule for all of one kind; none when there are none.
std::string rule_for(const std::vector<Redirect>& ports, bool is_udp, bool is_ipv6,
                     const std::string& condition = "") {
  std::string elements;
  for (const Redirect& each : ports) {
    if (each.is_udp != is_udp || (is_ipv6 && (!each.also_ipv6 || has_port_address(each)))) continue;
    elements += (elements.empty() ? "" : ", ") + std::to_string(each.from) + " : " +
                std::to_string(each.to);
  }
  if (elements.empty()) return "";
  const std::string protocol = is_udp ? "udp" : "tcp";
  return "    meta nfproto " + std::string(is_ipv6 ? "ipv6" : "ipv4") + " meta l4proto " +
         protocol + condition + " fib daddr type local redirect to :" + protocol + " dport map { " +
         elements + " }\n";
}

/// Docker's rules have the priority -100.
std::string nat_chain(const std::string& hook, const std::vector<Redirect>& ports) {
  std::vector<Redirect> open, restricted;
  // This host's own programs reach private ports at any of its addresses.
  for (const Redirect& each : ports)
    (each.is_private && hook != "output" ? restricted : open).push_back(each);
  const std::string subnets =
      "{ " + join({std::begin(private_subnets), std::end(private_subnets)}) + " }";
  const std::string is_private = " ip saddr " + subnets + " ip daddr " + subnets;
  return "  chain " + hook + " {\n    type nat hook " + hook + " priority -90; policy accept;\n" +
         rule_for(open, false, false) + rule_for(open, false, true) + rule_for(open, true, false) +
         rule_for(open, true, true) + rule_for_port_addresses(open) +
         rule_for(restricted, false, false, is_private) +
         rule_for(restricted, true, false, is_private) + "  }\n";
}

/// Each published UDP port has a local one. A datagram that is sent straight to that would pass by
/// all conditions.
std::string direct_datagrams_chain(const std::vector<Redirect>& ports) {
  std::vector<std::string> local;
  for (const Redirect& each : ports) {
    if (each.is_udp) local.push_back(std::to_string(each.to));
  }
  if (local.empty()) return "";
  return "  chain input {\n    type filter hook input priority -10; policy accept;\n    ct status "
         "dnat accept\n"
         "    udp dport { " +
         join(local) + " } drop\n  }\n";
}

}  // namespace

Result<std::vector<std::string>> Redirects::set(const RedirectPorts& wanted) {
  std::vector<std::string> left_out;
  if (wanted.ports.empty()) {
    remove_all();
    return left_out;
  }
  const auto in_use = ports_in_use();
  if (!in_use) return in_use.error();
  std::vector<Redirect> free;
  for (const Redirect& each : wanted.ports) {
    if (in_use->contains(Port(each.is_udp, each.from))) {
      left_out.push_back((each.is_udp ? "udp:" : "tcp:") + std::to_string(each.from));
    } else {
      free.push_back(each);
    }
  }
  const std::string table = free.empty()
                                ? ""
                                : nat_chain("prerouting", free) + nat_chain("output", free) +
                                      direct_datagrams_chain(free);
  if (table == table_) return left_out;
  if (std::ranges::any_of(free, has_port_address) && !std::exchange(has_route_, true))
    route_port_addresses();
  if (auto done = rules_.replace(ports_table, table); !done) return done.error();
  table_ = table;
  public_.clear();
  for (const Redirect& each : free) {
    if (!each.is_private) public_.emplace(each.is_udp, each.from);
  }
  note_udp_ports(free);
  return left_out;
}

void Redirects::remove_all() {
  public_.clear();
  if (table_ && table_->empty()) return;
  if (rules_.replace(ports_table, "")) table_ = "";
  note_udp_ports({});
}

/// Senders that have begun before a port's rule was changed would go on where they went then.
void Redirects::note_udp_ports(const std::vector<Redirect>& ports) {
  auto before = std::exchange(udp_ports_, {});
  std::set<std::uint16_t> changed;
  for (const Redirect& each : ports) {
    if (!each.is_udp) continue;
    udp_ports_.emplace(each.from, each.to);
    if (before.erase({each.from, each.to}) == 0) changed.insert(each.from);
  }
  for (const auto& [from, to] : before) changed.insert(from);
  // The rules hold all the same, so the agent is not told.
  if (const auto done = forget_udp_flows(changed); !done) complain_of(done.error().message);
}

}  // namespace dockherd::net
