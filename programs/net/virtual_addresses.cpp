#include "programs/net/virtual_addresses.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>

#include "base/owned_descriptor.hpp"
#include "base/text.hpp"
#include "programs/net/flows.hpp"
#include "programs/net/programs.hpp"

namespace dockherd::net {

namespace {

using Subnet = boost::asio::ip::network_v4;

std::string forwarding_table(std::uint32_t vni) {
  return "ip dockherd_virtual_" + std::to_string(vni);
}

std::string arp_table(std::uint32_t vni) {
  return "bridge dockherd_virtual_" + std::to_string(vni);
}

std::string set_of(const std::vector<VirtualAddress>& all) {
  std::vector<std::string> addresses;
  addresses.reserve(all.size());
  for (const VirtualAddress& each : all) addresses.push_back(each.address.to_string());
  return "{ " + join(addresses) + " }";
}

bool is_for_containers(const Subnet& gateway, const IpAddress& address) {
  return Subnet(address.to_v4(), gateway.prefix_length()).canonical() == gateway.canonical() &&
         address != gateway.address() && address != gateway.network() &&
         address != gateway.broadcast();
}

/// Containers that knew the address as another container's have that one's MAC address in their
/// caches. They take the bridge's from any ARP request that has the address as its sender, and the
/// kernel sends one for a datagram to an address that it does not know.
void announce(const IpAddress& address, const Subnet& gateway) {
  const OwnedDescriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  constexpr std::uint16_t unused_port = 9;
  // The first address of a host's range, which is before its gateway, is given to nobody.
  const std::uint32_t nobody = (gateway.address().to_uint() & ~1u) == gateway.network().to_uint()
                                   ? gateway.broadcast().to_uint() - 1
                                   : gateway.address().to_uint() - 1;
  const sockaddr_in from{AF_INET, 0, {htonl(address.to_v4().to_uint())}, {}},
      to{AF_INET, htons(unused_port), {htonl(nobody)}, {}};
  const void *source = &from, *target = &to;
  if (::bind(socket.get(), static_cast<const sockaddr*>(source), sizeof from) == 0)
    ::sendto(socket.get(), "", 0, 0, static_cast<const sockaddr*>(target), sizeof to);
}

/// The virtual addresses that have lost a target.
std::set<IpAddress> with_lost_targets(const std::vector<VirtualAddress>& before,
                                      const std::vector<VirtualAddress>& now) {
  std::set<std::pair<IpAddress, IpAddress>> kept;
  for (const VirtualAddress& each : now)
    for (const IpAddress& target : each.targets) kept.emplace(each.address, target);
  std::set<IpAddress> changed;
  for (const VirtualAddress& each : before) {
    for (const IpAddress& target : each.targets)
      if (!kept.contains({each.address, target})) changed.insert(each.address);
  }
  return changed;
}

/// Answers must pass this host's NAT. With br_netfilter they do, unless a task has called itself.
/// Otherwise the sender has to become the gateway.
std::string masquerade_rule(const std::vector<VirtualAddress>& all, bool has_netfilter) {
  const std::string rule = "    ct status dnat ct original ip daddr @virtual ";
  if (!has_netfilter) return rule + "masquerade\n";
  std::set<std::string> to_itself;
  for (const VirtualAddress& each : all) {
    for (const IpAddress& target : each.targets)
      to_itself.insert(target.to_string() + " . " + target.to_string());
  }
  if (to_itself.empty()) return "";
  return rule + "ip saddr . ip daddr { " + join({to_itself.begin(), to_itself.end()}) +
         " } masquerade\n";
}

std::string forwarding_chains(const std::string& bridge, const std::vector<VirtualAddress>& all,
                              bool has_netfilter) {
  if (all.empty()) return "";
  std::string rules;
  for (const auto& [address, targets] : all) {
    if (targets.empty()) continue;
    std::vector<std::string> numbered;
    numbered.reserve(targets.size());
    for (const IpAddress& target : targets)
      numbered.push_back(std::to_string(numbered.size()) + " : " + target.to_string());
    rules += "    ip daddr " + address.to_string() + " dnat to " +
             (targets.size() == 1 ? targets.front().to_string()
                                  : "numgen random mod " + std::to_string(targets.size()) +
                                        " map { " + join(numbered) + " }") +
             "\n";
  }
  const std::string from_bridge = "iifname \"" + bridge + "\" ip daddr @virtual";
  // Docker's rules for published ports have the priority -100, and would take these connections,
  // too. What has no target is dropped before the kernel remembers it, so a repeated SYN finds the
  // next one.
  return "  set virtual {\n    type ipv4_addr\n    elements = " + set_of(all) + "\n  }\n" +
         "  chain targets {\n" + rules + "    drop\n  }\n" +
         "  chain prerouting {\n    type nat hook prerouting priority -120; policy accept;\n    " +
         from_bridge + " goto targets\n  }\n" +
         "  chain postrouting {\n    type nat hook postrouting priority 90; policy accept;\n" +
         masquerade_rule(all, has_netfilter) + "  }\n";
}

std::string arp_chain(std::uint32_t vni, const std::vector<VirtualAddress>& all) {
  if (all.empty()) return "";
  const std::string to_others = "    oifname \"" + vxlan_name(vni) + "\" arp ";
  return "  set virtual {\n    type ipv4_addr\n    elements = " + set_of(all) + "\n  }\n" +
         "  chain postrouting {\n    type filter hook postrouting priority 0; policy accept;\n" +
         to_others + "daddr ip @virtual drop\n" + to_others + "saddr ip @virtual drop\n  }\n";
}

}  // namespace

Result<void> VirtualAddresses::set(Links& links, const SetVirtualAddresses& wanted) {
  const auto bridge = links.bridge_of(wanted.vni);
  if (!bridge) return bridge.error();
  std::set<IpAddress> addresses;
  for (const VirtualAddress& each : wanted.addresses) {
    const auto fits = std::bind_front(is_for_containers, bridge->gateway);
    if (!fits(each.address) || !std::ranges::all_of(each.targets, fits) ||
        !addresses.insert(each.address).second)
      return Error(errc::declined, each.address.to_string() + " cannot be a virtual address in " +
                                       bridge->gateway.canonical().to_string());
  }
  const auto last = last_set_.find(wanted.vni);
  const bool is_known = last != last_set_.end();
  if (!addresses.empty()) links.enable_hairpin(bridge->index);
  Result<void> done;
  if (!is_known || set_of(last->second) != set_of(wanted.addresses))
    done = rules_.replace(arp_table(wanted.vni), arp_chain(wanted.vni, wanted.addresses));
  if (done && (!is_known || last->second != wanted.addresses))
    done = rules_.replace(
        forwarding_table(wanted.vni),
        forwarding_chains(bridge->name, wanted.addresses, links.enable_netfilter(bridge->index)));
  if (done) done = links.set_virtual_addresses(*bridge, addresses);
  const std::vector<VirtualAddress> before = std::exchange(last_set_[wanted.vni], wanted.addresses);
  if (!done) {
    last_set_.erase(wanted.vni);
    return done;
  }
  for (const IpAddress& address : addresses)
    if (!bridge->virtual_addresses.contains(address)) announce(address, bridge->gateway);
  // The rules hold all the same, so the agent is not told.
  if (const auto forgotten = forget_udp_flows_to(with_lost_targets(before, wanted.addresses));
      !forgotten)
    complain_of(forgotten.error().message);
  return {};
}

void VirtualAddresses::remove(std::uint32_t vni) {
  last_set_.erase(vni);
  rules_.replace(forwarding_table(vni), "");
  rules_.replace(arp_table(vni), "");
}

}  // namespace dockherd::net
