// The hosts that this host's networks are connected to. Containers keep running while their agent
// is away, so its host stays for an hour. Pure.
#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agent/state/node_table.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::agent {

struct LinkedHost {
  std::string hostname;
  net::IpAddress address;
  std::string key;  ///< The tunnel's; empty in a herd without a key.
  std::optional<TimePoint> away_since;
  std::optional<TimePoint> succeeded_since = {};  ///< Another agent is there for its host.

  bool operator==(const LinkedHost&) const = default;
};

class LinkedHosts {
 public:
  /// How long a host stays whose agent is away.
  static constexpr std::chrono::hours kept_for{1};
  /// A host's new agent has told all that it has by then. Until then what the old one has told
  /// stays.
  static constexpr std::chrono::seconds handed_over_in{5};

  /// Takes what the agents say now. Returns those that are gone for good: their hostname has come
  /// back under another id, or their time is over.
  std::vector<NodeId> update(const NodeTable& nodes, const NodeId& self, TimePoint now);

  /// Whether a later update() will end such a handover.
  bool is_handing_over() const;
  const std::map<NodeId, LinkedHost>& all() const { return hosts_; }
  /// The latest that are gone, or have another address or key now.
  const std::deque<LinkedHost>& gone() const { return gone_; }

 private:
  static constexpr std::size_t most_gone = 256;

  std::map<std::string, NodeId> newest_agents(const NodeTable& nodes, const NodeId& self) const;
  void note_gone(LinkedHost host);

  std::map<NodeId, LinkedHost> hosts_;
  std::deque<LinkedHost> gone_;
};

}  // namespace dockherd::agent
