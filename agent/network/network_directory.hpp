// Which hosts have which network, and which containers are in it: by name and by address, over the
// whole herd. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/network/name_lookup.hpp"
#include "base/ids.hpp"

namespace dockherd::agent {

class NetworkDirectory {
 public:
  void apply(const NodeId& node, const NetworksNotice& notice);
  void remove_node(const NodeId& node) { apply(node, everything_gone()); }
  /// The host's agent is away. Its containers may run, so they count like unhealthy ones.
  void set_away(const NodeId& node);
  bool is_away(const NodeId& node) const {
    return nodes_.contains(node) && nodes_.at(node).is_away;
  }
  /// See HerdEvents::containers_replaced.
  void set_replaced(std::set<std::string> containers) {
    replaced_ = std::move(containers);
    ++changes_;
  }
  const std::set<std::string>& replaced() const { return replaced_; }
  bool has(const NodeId& node) const { return nodes_.contains(node); }

  /// All that the host has, with the sum.
  NetworksNotice snapshot(const NodeId& node) const;
  std::vector<Endpoint> endpoints_of(const NodeId& node, const std::string& container) const;
  /// A checksum, 16 hexadecimal digits: two directories that know the same of a host have the same.
  std::string sum(const NodeId& node) const;

  /// The hosts that have the network.
  std::vector<NodeId> hosts_of(std::uint32_t vni) const;
  /// The addresses of these hosts in it. Hosts whose agents are away are left out.
  std::map<NodeId, std::string> gateways_of(std::uint32_t vni) const;

  /// The endpoints of that name as a container at `asker` in the network sees them; see
  /// choose_endpoints(). "NAME.NETWORK" means that network only. Unhealthy ones are left out where
  /// there are others.
  std::vector<Endpoint> named(std::string_view name, std::uint32_t vni, std::string_view asker,
                              bool is_dependency = false) const;
  void set_declared(DeclaredNames names) { declared_ = std::move(names); }
  const DeclaredNames& declared() const { return declared_; }
  /// Who has the address in one of the asker's networks: "NAME.NETWORK"; empty: nobody.
  std::string name_at(std::string_view address, std::uint32_t vni, std::string_view asker) const;

  /// The container with that address in the network; the first one when several have it.
  std::optional<Endpoint> at_address(std::string_view address, std::uint32_t vni) const;

  struct HeldAddress {
    std::string address;
    NodeId node;
    std::string container;  ///< Empty: it is the host's gateway.
    bool is_away = false;
    bool is_forwarded = false;  ///< It leads to the container, whose daemon does not know it.
  };
  /// The IPv4 addresses that are in use in the network, and whose text has that beginning.
  std::vector<HeldAddress> addresses_in(std::uint32_t vni, const std::string& beginning = "") const;
  /// Those that several containers have.
  std::vector<HeldAddress> shared_addresses_in(std::uint32_t vni) const;

  struct Forwarding {
    bool is_virtual = false;  ///< A service's. Otherwise it was a container's that is replaced.
    std::vector<Endpoint> targets;  ///< Unhealthy ones are left out where there are others.
  };
  /// The addresses that lead to containers which have others, as long as nobody has them.
  std::map<std::string, Forwarding> forwardings_in(std::uint32_t vni) const;
  /// Whether the endpoint was found by a name of its service, and the asker is no task of that.
  /// The answer is its virtual IP then.
  bool is_asked_as_service(const Endpoint& endpoint, std::string_view name, std::uint32_t vni,
                           std::string_view asker) const;
  /// Grows with each change.
  std::uint64_t changes() const { return changes_; }

  /// Addresses that containers of several hosts have in one network: after a split each side may
  /// have given it.
  std::vector<std::string> doubled_addresses() const;
  /// The host's networks whose name means another network on other hosts. Where hosts differ, those
  /// that are outnumbered or tied report it.
  std::vector<std::string> divided_networks(const NodeId& node) const;

 private:
  struct OfNode {
    std::map<std::uint32_t, LinkedNetwork> networks;  // By VNI.
    std::map<EndpointKey, Endpoint> endpoints;
    std::uint64_t sum = 0;  // Over both, in any order: XOR adds and removes each.
    bool is_away = false;
  };
  using Place = std::pair<std::uint32_t, std::string>;  // VNI and name in lower case, or address.
  using Holder = std::pair<NodeId, EndpointKey>;

  static NetworksNotice everything_gone();
  void put(const NodeId& node, const Endpoint& endpoint);
  void take(const NodeId& node, const EndpointKey& key);
  std::set<std::uint32_t> networks_of(std::uint32_t vni, std::string_view asker) const;
  Endpoint endpoint_of(const Holder& holder) const;
  std::string network_name(std::uint32_t vni) const;

  std::map<NodeId, OfNode> nodes_;
  std::map<Place, std::set<Holder>> by_name_;
  std::map<Place, std::set<Holder>> by_address_;
  std::map<Place, std::set<Holder>> by_lasting_address_;
  std::set<std::string> replaced_;
  DeclaredNames declared_;
  std::uint64_t changes_ = 0;
  std::set<Place> shared_;  // Those of by_address_ that have several holders.
  std::map<std::string, std::multiset<std::uint32_t>, std::less<>> by_container_;  // Its networks.
};

}  // namespace dockherd::agent
