#include "agent/network/network_directory.hpp"

#include <algorithm>

#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "base/words.hpp"

namespace dockherd::agent {

namespace {

/// Removes the holder, and the entry when it was the last.
template <typename Index, typename Key, typename Holder>
void take_out(Index& index, const Key& key, const Holder& holder) {
  const auto found = index.find(key);
  if (found == index.end()) return;
  found->second.erase(holder);
  if (found->second.empty()) index.erase(found);
}

std::uint64_t hash_of(const LinkedNetwork& network) {
  return mixed(
      fnv1a(fnv1a_start, std::to_string(network.vni) + " " + network.name + " " + network.gateway));
}

std::uint64_t hash_of(const Endpoint& endpoint) {
  std::uint64_t hash = fnv1a(fnv1a_start, endpoint.container);
  for (const std::string& part : {std::to_string(endpoint.vni), endpoint.address, endpoint.address6,
                                  std::string(endpoint.is_unhealthy ? "-" : "+")}) {
    hash = fnv1a(fnv1a(hash, " "), part);
  }
  for (const std::string& name : endpoint.names) hash = fnv1a(fnv1a(hash, " "), name);
  return hash;
}

std::vector<std::string> lasting_addresses_of(const Endpoint& endpoint) {
  std::vector<std::string> addresses = endpoint.former_addresses;
  if (!endpoint.virtual_address.empty()) addresses.push_back(endpoint.virtual_address);
  return addresses;
}

void prefer_healthy(std::vector<Endpoint>& found) {
  const auto unhealthy = [](const Endpoint& endpoint) { return endpoint.is_unhealthy; };
  if (!std::ranges::all_of(found, unhealthy)) std::erase_if(found, unhealthy);
}

}  // namespace

NetworksNotice NetworkDirectory::everything_gone() {
  NetworksNotice notice;
  notice.all = true;
  return notice;
}

Endpoint NetworkDirectory::endpoint_of(const Holder& holder) const {
  const OfNode& node = nodes_.find(holder.first)->second;
  Endpoint endpoint = node.endpoints.find(holder.second)->second;
  endpoint.is_unhealthy = endpoint.is_unhealthy || node.is_away;
  return endpoint;
}

void NetworkDirectory::set_away(const NodeId& node) {
  const auto known = nodes_.find(node);
  if (known != nodes_.end()) known->second.is_away = true;
  ++changes_;
}

void NetworkDirectory::put(const NodeId& node, const Endpoint& endpoint) {
  const EndpointKey key(endpoint.container, endpoint.vni);
  take(node, key);
  const Holder holder(node, key);
  for (const std::string& name : endpoint.names) {
    by_name_[Place(endpoint.vni, lower_case(name))].insert(holder);
  }
  const Place place(endpoint.vni, endpoint.address);
  by_address_[place].insert(holder);
  if (by_address_[place].size() > 1) shared_.insert(place);
  for (const std::string& address : lasting_addresses_of(endpoint))
    by_lasting_address_[Place(endpoint.vni, address)].insert(holder);
  by_container_[endpoint.container].insert(endpoint.vni);
  OfNode& known = nodes_[node];
  known.endpoints.emplace(key, endpoint);
  known.sum ^= hash_of(endpoint);
}

void NetworkDirectory::take(const NodeId& node, const EndpointKey& key) {
  OfNode& known = nodes_[node];
  const auto found = known.endpoints.find(key);
  if (found == known.endpoints.end()) return;
  const Endpoint& endpoint = found->second;
  const Holder holder(node, key);
  for (const std::string& name : endpoint.names) {
    take_out(by_name_, Place(endpoint.vni, lower_case(name)), holder);
  }
  const Place place(endpoint.vni, endpoint.address);
  if (by_address_.at(place).size() <= 2) shared_.erase(place);
  take_out(by_address_, place, holder);
  for (const std::string& address : lasting_addresses_of(endpoint))
    take_out(by_lasting_address_, Place(endpoint.vni, address), holder);
  // Another host may report the same container, as an agent does that has restarted.
  const auto networks = by_container_.find(endpoint.container);
  if (networks != by_container_.end()) {
    networks->second.erase(networks->second.find(endpoint.vni));
    if (networks->second.empty()) by_container_.erase(networks);
  }
  known.sum ^= hash_of(endpoint);
  known.endpoints.erase(found);
}

void NetworkDirectory::apply(const NodeId& node, const NetworksNotice& notice) {
  OfNode& known = nodes_[node];
  known.is_away = false;
  ++changes_;
  const auto remove_network = [&known](std::uint32_t vni) {
    const auto network = known.networks.find(vni);
    if (network == known.networks.end()) return;
    known.sum ^= hash_of(network->second);
    known.networks.erase(network);
  };
  if (notice.all) {
    while (!known.endpoints.empty()) take(node, EndpointKey(known.endpoints.begin()->first));
    while (!known.networks.empty()) remove_network(known.networks.begin()->first);
  }
  for (const std::uint32_t vni : notice.gone) remove_network(vni);
  for (const LinkedNetwork& network : notice.networks) {
    remove_network(network.vni);
    known.networks.emplace(network.vni, network);
    known.sum ^= hash_of(network);
  }
  for (const EndpointKey& key : notice.left) take(node, key);
  for (const Endpoint& endpoint : notice.endpoints) put(node, endpoint);
  if (known.networks.empty() && known.endpoints.empty()) nodes_.erase(node);
}

NetworksNotice NetworkDirectory::snapshot(const NodeId& node) const {
  NetworksNotice notice = everything_gone();
  notice.sum = sum(node);
  const auto known = nodes_.find(node);
  if (known == nodes_.end()) return notice;
  for (const auto& [vni, network] : known->second.networks) notice.networks.push_back(network);
  for (const auto& [key, endpoint] : known->second.endpoints) notice.endpoints.push_back(endpoint);
  return notice;
}

std::vector<Endpoint> NetworkDirectory::endpoints_of(const NodeId& node,
                                                     const std::string& container) const {
  std::vector<Endpoint> found;
  if (!has(node)) return found;
  const auto& all = nodes_.at(node).endpoints;
  for (auto each = all.lower_bound({container, 0});
       each != all.end() && each->first.first == container; ++each)
    found.push_back(each->second);
  return found;
}

std::string NetworkDirectory::sum(const NodeId& node) const {
  const auto known = nodes_.find(node);
  return hex_of(known == nodes_.end() ? 0 : known->second.sum);
}

std::vector<NodeId> NetworkDirectory::hosts_of(std::uint32_t vni) const {
  std::vector<NodeId> hosts;
  for (const auto& [node, known] : nodes_)
    if (known.networks.contains(vni)) hosts.push_back(node);
  return hosts;
}

std::map<NodeId, std::string> NetworkDirectory::gateways_of(std::uint32_t vni) const {
  std::map<NodeId, std::string> gateways;
  for (const auto& [node, known] : nodes_) {
    const auto network = known.networks.find(vni);
    if (network != known.networks.end() && !known.is_away) {
      gateways.emplace(node, network->second.gateway);
    }
  }
  return gateways;
}

std::string NetworkDirectory::network_name(std::uint32_t vni) const {
  for (const auto& [node, known] : nodes_) {
    const auto network = known.networks.find(vni);
    if (network != known.networks.end()) return network->second.name;
  }
  return "";
}

/// A container asks at the gateway of its first network, and means all that it is in.
std::set<std::uint32_t> NetworkDirectory::networks_of(std::uint32_t vni,
                                                      std::string_view asker) const {
  std::set<std::uint32_t> networks{vni};
  const auto at = by_address_.find(Place(vni, std::string(asker)));
  if (at == by_address_.end()) return networks;
  for (const Holder& holder : at->second) {
    const auto in = by_container_.find(holder.second.first);
    if (in != by_container_.end()) networks.insert(in->second.begin(), in->second.end());
  }
  return networks;
}

std::vector<Endpoint> NetworkDirectory::named(std::string_view name, std::uint32_t vni,
                                              std::string_view asker, bool is_dependency) const {
  const std::string wanted = lower_case(name);
  const auto asking = at_address(asker, vni);
  const std::string project = asking ? asking->project : "";
  std::vector<NetworkMatch> matches;
  for (const std::uint32_t network : networks_of(vni, asker)) {
    NetworkMatch& match = matches.emplace_back();
    match.network = network_name(network);
    match.is_declared = declared_.contains(declared_name(project, match.network, wanted));
    auto holders = by_name_.find(Place(network, wanted));
    const std::string suffix = "." + lower_case(match.network);
    if (holders == by_name_.end() && suffix.size() > 1 && wanted.ends_with(suffix)) {
      holders = by_name_.find(Place(network, wanted.substr(0, wanted.size() - suffix.size())));
    }
    if (holders == by_name_.end()) continue;
    for (const Holder& holder : holders->second) match.endpoints.push_back(endpoint_of(holder));
  }
  std::ranges::sort(matches, {}, [first = network_name(vni)](const NetworkMatch& match) {
    return std::pair(match.network != first, match.network);
  });
  std::vector<Endpoint> found = choose_endpoints(std::move(matches), project, is_dependency);
  prefer_healthy(found);
  return found;
}

bool NetworkDirectory::is_asked_as_service(const Endpoint& endpoint, std::string_view name,
                                           std::uint32_t vni, std::string_view asker) const {
  if (endpoint.virtual_address.empty() ||
      by_address_.contains(Place(endpoint.vni, endpoint.virtual_address)))
    return false;
  // Programs look their own service's name up to bind to it, or to find their peers.
  if (const auto asking = at_address(asker, vni)) {
    const auto& tasks = by_lasting_address_.at(Place(endpoint.vni, endpoint.virtual_address));
    const auto is_asking = [&](const Holder& task) {
      return task.second.first == asking->container;
    };
    if (std::ranges::any_of(tasks, is_asking)) return false;
  }
  const std::string wanted = "tasks." + lower_case(name);
  const std::string suffix = "." + lower_case(network_name(endpoint.vni));
  return std::ranges::any_of(endpoint.names, [&](const std::string& each) {
    return lower_case(each) == wanted || lower_case(each) + suffix == wanted;
  });
}

std::map<std::string, NetworkDirectory::Forwarding> NetworkDirectory::forwardings_in(
    std::uint32_t vni) const {
  std::map<std::string, Forwarding> all;
  for (auto each = by_lasting_address_.lower_bound(Place(vni, ""));
       each != by_lasting_address_.end() && each->first.first == vni; ++each) {
    if (by_address_.contains(each->first)) continue;
    const std::string& address = each->first.second;
    Forwarding& forwarding = all[address];
    for (const Holder& holder : each->second) forwarding.targets.push_back(endpoint_of(holder));
    std::erase_if(forwarding.targets,
                  [this](const Endpoint& one) { return replaced_.contains(one.container); });
    if (forwarding.targets.empty()) {
      all.erase(address);
      continue;
    }
    const auto is_no_task = [&](const Endpoint& one) { return one.virtual_address != address; };
    forwarding.is_virtual = !std::ranges::all_of(forwarding.targets, is_no_task);
    if (forwarding.is_virtual) std::erase_if(forwarding.targets, is_no_task);
    prefer_healthy(forwarding.targets);
  }
  return all;
}

std::string NetworkDirectory::name_at(std::string_view address, std::uint32_t vni,
                                      std::string_view asker) const {
  for (const std::uint32_t network : networks_of(vni, asker)) {
    const auto holders = by_address_.find(Place(network, std::string(address)));
    if (holders == by_address_.end()) continue;
    const Endpoint endpoint = endpoint_of(*holders->second.begin());
    if (!endpoint.names.empty()) return endpoint.names.front() + "." + network_name(network);
  }
  return "";
}

std::optional<Endpoint> NetworkDirectory::at_address(std::string_view address,
                                                     std::uint32_t vni) const {
  const auto holders = by_address_.find(Place(vni, std::string(address)));
  if (holders == by_address_.end()) return std::nullopt;
  return endpoint_of(*holders->second.begin());
}

std::vector<NetworkDirectory::HeldAddress> NetworkDirectory::addresses_in(
    std::uint32_t vni, const std::string& beginning) const {
  std::vector<HeldAddress> held;
  for (const auto* index : {&by_address_, &by_lasting_address_}) {
    const bool is_forwarded = index != &by_address_;
    for (auto each = index->lower_bound(Place(vni, beginning));
         each != index->end() && each->first.first == vni &&
         each->first.second.starts_with(beginning);
         ++each) {
      if (is_forwarded && by_address_.contains(each->first)) continue;
      for (const auto& [node, key] : each->second)
        held.push_back(
            {each->first.second, node, key.first, nodes_.at(node).is_away, is_forwarded});
    }
  }
  for (const auto& [node, known] : nodes_) {
    const auto network = known.networks.find(vni);
    if (network != known.networks.end() && network->second.gateway.starts_with(beginning))
      held.push_back({network->second.gateway, node, "", known.is_away});
  }
  return held;
}

std::vector<NetworkDirectory::HeldAddress> NetworkDirectory::shared_addresses_in(
    std::uint32_t vni) const {
  std::vector<HeldAddress> held;
  for (const Place& place : shared_) {
    if (place.first != vni) continue;
    for (const auto& [node, key] : by_address_.at(place))
      held.push_back({place.second, node, key.first, nodes_.at(node).is_away});
  }
  return held;
}

std::vector<std::string> NetworkDirectory::divided_networks(const NodeId& node) const {
  std::vector<std::string> names;
  if (!has(node)) return names;
  std::map<std::string_view, std::map<std::uint32_t, int>> holders;
  for (const auto& [id, each] : nodes_) {
    if (each.is_away) continue;
    for (const auto& [vni, network] : each.networks) ++holders[network.name][vni];
  }
  for (const auto& [vni, network] : nodes_.at(node).networks) {
    auto others = holders[network.name];
    const int own = others[vni];
    others.erase(vni);
    if (std::ranges::any_of(others, [own](const auto& each) { return each.second >= own; }))
      names.push_back(network.name);
  }
  return names;
}

std::vector<std::string> NetworkDirectory::doubled_addresses() const {
  std::vector<std::string> doubled;
  for (const Place& place : shared_) {
    const std::set<Holder>& holders = by_address_.at(place);
    // What a host had when its agent went away may be gone, or be reported by its next agent.
    std::set<NodeId> nodes;
    std::set<std::string> containers;
    for (const auto& [node, key] : holders) {
      if (nodes_.at(node).is_away) continue;
      nodes.insert(node);
      containers.insert(key.first);
    }
    if (nodes.size() > 1 && containers.size() > 1)
      doubled.push_back(place.second + " in " + network_name(place.first));
  }
  return doubled;
}

}  // namespace dockherd::agent
