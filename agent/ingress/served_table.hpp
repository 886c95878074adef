// What containers of the whole herd offer to clients, as one host knows it. Pure.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include <set>
#include "agent/ingress/served_notice.hpp"
#include "agent/state/node_table.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"

namespace dockherd::agent {

struct ServingHost {
  std::string hostname;
  std::string address;  ///< Where its published ports are; empty: not known yet.
  /// Since when its agent is away. The containers may still run.
  std::optional<TimePoint> away_since;
  std::map<std::string, model::ServedContainer> containers;  ///< By id.
  std::optional<TimePoint> succeeded_since = {};  ///< Another agent is there for its host.
  bool is_silent = false;                         ///< See Herd::silent_hosts.
};

class ServedTable {
 public:
  /// How long a host stays whose agent is away.
  static constexpr std::chrono::hours kept_for{1};

  /// False when that was known already.
  bool apply(const NodeId& node, const ServedNotice& notice);
  ServedNotice snapshot(const NodeId& node) const;

  /// Takes over where the hosts are and which agents are away. Hosts that are gone for good, or are
  /// back as another agent, are forgotten.
  void update(const NodeTable& nodes, TimePoint now);

  void set_silent(const std::set<NodeId>& silent) {
    for (auto& [node, host] : hosts_) host.is_silent = silent.contains(node);
  }

  void drop(const std::set<std::string>& containers) {
    for (auto& [node, host] : hosts_) {
      for (const std::string& id : containers) host.containers.erase(id);
    }
  }

  /// The other hosts as text, and taking that over after a start, as of agents that are away.
  std::string memory(const NodeId& self) const;
  void recall(const std::string& memory, TimePoint now);

  const std::map<NodeId, ServingHost>& hosts() const { return hosts_; }
  bool has(const std::string& container) const;
  /// Null if that host has no such container, or it offers nothing.
  const model::ServedContainer* find(const NodeId& node, const std::string& container) const;
  /// Whether another ready container has the same routes or, without routes, the same ports.
  bool has_replica_of(const model::ServedContainer& container) const;
  /// Whether a container of any host publishes the port.
  bool has_port(std::uint16_t port, bool is_udp) const;

 private:
  std::map<NodeId, ServingHost> hosts_;
};

}  // namespace dockherd::agent
