#include "cli/local/own_network.hpp"

#include <map>

#include "base/text.hpp"
#include "cli/local/network_probe.hpp"
#include "cli/output/json_access.hpp"
#include "config/agent_config.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::milliseconds arrives_within{2'000};
/// Agents send a beacon each second, unless they were told otherwise.
constexpr std::chrono::milliseconds beacon_comes_within{1'200};
constexpr std::chrono::milliseconds late_beacon_comes_within{2'500};

/// The other hosts, and the addresses at which they are reached.
struct Others {
  bool are_asked_from_a_host = false;
  std::set<std::string>
      known;  ///< Addresses of all hosts on the bus, this one's too: "ADDRESS:PORT".
  std::map<std::string, std::string> names;  ///< By address.
  std::vector<HostPort> buses;
};

Others others_than(const std::set<std::string>& own, const json& nodes) {
  Others others;
  for (const json& node : nodes) {
    const auto bus = parse_host_port(text_member(node, "endpoint"), 0);
    if (!bus) continue;
    // Another agent may have a lost one's address now.
    if (text_member(node, "state") != "lost") others.known.insert(bus->text());
    if (is_loopback(bus->host)) {
      // An agent on loopback has no key. It is on this machine, or at the other end of a tunnel.
      others.are_asked_from_a_host |= unreachable_ports({*bus}, arrives_within).empty();
      continue;
    }
    if (own.contains(bus->host)) {
      others.are_asked_from_a_host = true;
    } else {
      others.names.emplace(bus->host, text_member(node, "hostname"));
      others.buses.push_back(*bus);
    }
  }
  return others;
}

/// Also removes the hosts that are not reached from `others.buses`.
Findings check_ports_of_others(Others& others) {
  Findings found;
  const auto unreachable = unreachable_ports(others.buses, arrives_within);
  for (const auto& [port, reason] : unreachable) {
    std::string text = "the bus of ";
    text.append(others.names[parse_host_port(port, 0)->host]).append(" (TCP ").append(port);
    text.append(") is not reachable from here: ").append(reason);
    found.push_back({"ports", Verdict::problem, std::move(text),
                     "Open bus.ports of each host (7401-7409 with the package) for all others."});
  }
  std::erase_if(others.buses,
                [&unreachable](const HostPort& bus) { return unreachable.contains(bus.text()); });
  if (found.empty())
    found.push_back({"ports", Verdict::ok, "the bus of each host is reachable", ""});
  return found;
}

Findings check_packets(const Others& others) {
  std::vector<std::string> beyond;
  for (const std::string& port : beyond_large_packets(others.buses, arrives_within)) {
    beyond.push_back(others.names.at(parse_host_port(port, 0)->host));
  }
  if (beyond.empty()) return {{"MTU", Verdict::ok, "large packets reach each host", ""}};
  return {
      {"MTU", Verdict::problem,
       "large packets from here do not reach " + join(beyond) + "; small ones do",
       "Give the network interfaces of all hosts one MTU that fits through tunnels between them "
       "(ip link set DEVICE mtu 1400), or let ICMP through."}};
}

Findings check_beacons(const Others& others, const Beacons& heard, std::uint16_t port) {
  std::set<std::string> senders;
  for (const auto& [datagram, sender] : heard) senders.insert(sender);
  std::vector<std::string> silent;
  for (const auto& [address, host] : others.names) {
    if (!senders.contains(address)) silent.push_back(host);
  }
  if (silent.empty()) return {{"broadcast", Verdict::ok, "beacons arrive from all hosts", ""}};
  return {{"broadcast", Verdict::warning, "no beacon comes from " + join(silent),
           "Open UDP " + std::to_string(port) + ", or name seeds for gossip in the cluster file."}};
}

Findings check_seeds(const std::vector<HostPort>& seeds) {
  Findings found;
  for (const auto& [seed, reason] : unreachable_ports(seeds, arrives_within)) {
    std::string text = "the seed ";
    text.append(seed).append(" is not reachable from here: ").append(reason);
    found.push_back({"gossip", Verdict::warning, std::move(text),
                     "Start the agent there, open that port, or name another seed."});
  }
  if (found.empty()) found.push_back({"gossip", Verdict::ok, "each seed is reachable", ""});
  return found;
}

}  // namespace

Findings check_own_network(const json& nodes, const config::ClusterFile& cluster,
                           const OwnKeys& keys) {
  Others others = others_than(own_addresses(), nodes);
  if (!others.are_asked_from_a_host) return {};
  Findings all;
  const auto add = [&all](const Findings& some) {
    all.insert(all.end(), some.begin(), some.end());
  };
  if (!others.buses.empty()) {
    add(check_ports_of_others(others));
    add(check_packets(others));
  }
  if (cluster.tunnel) return all;
  if (cluster.beacon) {
    const std::uint16_t port = cluster.beacon_port.value_or(config::default_beacon_port);
    std::set<std::string> awaited;
    for (const auto& [address, host] : others.names) awaited.insert(address);
    const auto heard = heard_beacons(awaited, port, beacon_comes_within, late_beacon_comes_within);
    if (heard && !awaited.empty()) add(check_beacons(others, *heard, port));
    if (heard) add(check_strangers(find_strangers(*heard, others.known, keys), keys, nodes));
  }
  if (cluster.gossip && !cluster.seeds.empty()) add(check_seeds(cluster.seeds));
  return all;
}

}  // namespace dockherd::cli
