#include "agent/ingress/local_targets.hpp"

#include <algorithm>

#include "base/json_path.hpp"

namespace dockherd::agent {

namespace {

bool gets_direct_clients(const IngressPlan& plan, const LocalTarget& local) {
  const auto targets = plan.ports.find(local.published);
  return targets != plan.ports.end() && std::ranges::contains(targets->second, local.target) &&
         !plan.private_ports.contains(local.published);
}

std::string named_gateway_of(const OwnNetwork& network) {
  for (const json& pool : network.span.pools) {
    if (std::string gateway = find_text(pool, "Gateway"); parse_ip(gateway, IpVersion::four))
      return gateway;
  }
  return "";
}

}  // namespace

void add_local_targets(const ServingHost& own, const std::vector<OwnNetwork>& networks,
                       const NetworkDirectory& directory, IngressPlan& plan) {
  std::set<std::uint32_t> used;
  for (const auto& [id, container] : own.containers) {
    if (container.addresses.empty() || container.sees_gateways) continue;
    const model::NetworkAddress& first = container.addresses.front();
    const auto network = std::ranges::find(networks, first.network, &OwnNetwork::name);
    if (network == networks.end() || network->is_internal || !network->has_gateway) continue;
    for (const model::PublishedPort& port : container.ports) {
      // Servers accept the PROXY protocol only from addresses that they trust.
      if (!container.proxy.empty() && !port.is_udp) continue;
      plan.local_targets.push_back({{port.host, port.is_udp},
                                    {id, first.address, port.container, container.proxy},
                                    port.by_daemon});
      used.insert(network->vni);
    }
  }
  for (const OwnNetwork& network : networks) {
    if (!used.contains(network.vni)) continue;
    // The directory lacks the hosts that this agent has not heard from yet.
    for (const auto& [host, range] : network.span.ranges) {
      const std::string named = host == network.span.gateway_host ? named_gateway_of(network) : "";
      plan.gateways.insert(named.empty() ? range.hosts().begin()->to_string() : named);
    }
    for (const auto& held : directory.addresses_in(network.vni)) {
      if (held.container.empty()) plan.gateways.insert(held.address);
    }
  }
}

net::SetLocalPorts local_ports_request(const IngressPlan& plan) {
  net::SetLocalPorts request;
  std::map<IngressPort, std::size_t> earlier;
  for (const LocalTarget& local : plan.local_targets) {
    const auto address = net::plain_address(local.target.address);
    if (!address) continue;
    const IngressPort& port = local.published;
    const std::size_t one_in =
        gets_direct_clients(plan, local) ? plan.ports.at(port).size() - earlier[port]++ : 0;
    request.ports.push_back({{port.is_udp, port.port, *address, local.target.port},
                             local.by_daemon,
                             static_cast<std::uint32_t>(one_in)});
  }
  for (const std::string& gateway : plan.gateways) {
    if (const auto address = net::plain_address(gateway)) request.gateways.push_back(*address);
  }
  return request;
}

std::map<IngressPort, std::vector<IngressTarget>> remote_targets(const IngressPlan& plan) {
  std::map<IngressPort, std::vector<IngressTarget>> ports;
  for (const LocalTarget& local : plan.local_targets) {
    if (gets_direct_clients(plan, local))
      std::erase(ports.try_emplace(local.published, plan.ports.at(local.published)).first->second,
                 local.target);
  }
  std::erase_if(ports, [](const auto& each) { return each.second.empty(); });
  return ports;
}

}  // namespace dockherd::agent
