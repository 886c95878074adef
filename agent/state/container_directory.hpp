// Which host owns which container, over the whole herd: full id, name or unique id prefix -> host.
// Pure: updated by docker_watcher (this host) and peer_watcher (all others). Must not know actions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/recent_ids.hpp"

namespace dockherd::agent {

/// A container as the directory knows it.
struct ContainerLocation {
  std::string id;  ///< 64 hexadecimal digits.
  NodeId node;
  std::vector<std::string> names;  ///< Without the leading slash; usually one.
};

/// The containers that a user's reference may mean.
struct Resolution {
  /// Empty: unknown. One: found. Several: ambiguous; sorted by id, then host, at most 16.
  std::vector<ContainerLocation> candidates;
  bool more = false;  ///< There are others besides the candidates.

  bool found() const { return candidates.size() == 1; }
};

/// The herd as one host sees it; one thread only. When several agents run beside one daemon, each
/// of them reports the same container id: it counts for each of them and resolves to the preferred
/// one.
class ContainerDirectory {
 public:
  /// `preferred`: the host that is chosen when several own the same id, usually this one.
  explicit ContainerDirectory(NodeId preferred) : preferred_(preferred) {}

  void put(const NodeId& node, const std::string& id, std::vector<std::string> names);
  void remove(const NodeId& node, const std::string& id);
  void remove_node(const NodeId& node);
  /// Removes the host, too, and returns what it had as a directory of its own.
  ContainerDirectory take_node(const NodeId& node);

  /// As Docker resolves: the full id, else a name, else a unique prefix of an id. `on` limits the
  /// search to one host ("h2/web").
  Resolution resolve(std::string_view reference,
                     const std::optional<NodeId>& on = std::nullopt) const;

  /// Containers of exactly that name, anywhere; the first 16 by id.
  Resolution named(std::string_view name) const { return resolve_name(name, std::nullopt); }

  /// For the name of a task, SERVICE.SLOT.ID: how many containers of that service each node has.
  /// Stopped containers count too, because the directory does not know their states.
  /// Empty for any other name.
  std::map<NodeId, std::int64_t> replicas_of(std::string_view name) const;
  /// Containers of one host, running or not.
  std::size_t count(const NodeId& node) const;
  std::size_t size() const { return containers_.size(); }
  bool has(const NodeId& node, const std::string& id) const;
  /// The container's names; none when the host does not have it.
  std::vector<std::string> names_of(const NodeId& node, const std::string& id) const;
  /// Whether this full id is one of the last thousand that were removed.
  bool had(std::string_view id) const { return removed_.contains(id); }
  /// A checksum over a host's containers and their names: two directories that know the same of a
  /// host have the same sum.
  std::uint64_t sum(const NodeId& node) const;

  /// The listener is called with a name that several containers have, or had, when one of them gets
  /// or loses it. It must look at the directory later: during the call it is being changed.
  void on_shared_name(std::function<void(const std::string& name)> listener) {
    on_shared_name_ = std::move(listener);
  }

  /// Full id -> owner (the preferred one where there are several).
  std::map<std::string, NodeId> owners() const;

 private:
  using Key = std::pair<std::string, NodeId>;  // Ordered by id, so that a prefix is a range.
  using Containers = std::map<Key, std::vector<std::string>>;

  Resolution resolve_id(std::string_view id_prefix, const std::optional<NodeId>& on) const;
  Resolution resolve_name(std::string_view name, const std::optional<NodeId>& on) const;
  void add_candidate(Resolution& resolution, const Key& key,
                     const std::vector<std::string>& names) const;
  void add_name(const std::string& name, const Key& key);
  void forget_names(const Key& key, const std::vector<std::string>& names);

  NodeId preferred_;
  Containers containers_;
  std::multimap<std::string, Key, std::less<>> by_name_;
  RecentIds removed_;
  std::function<void(const std::string& name)> on_shared_name_;
  // The containers of one host, as pointers to their keys in containers_, which never move. So a
  // host that joins or is lost costs as much as it has, not as much as the herd has. The hash
  // tables are never walked where their order would show.
  struct OfNode {
    std::unordered_set<const Key*> keys;
    std::uint64_t sum = 0;  // Over all containers, in any order: XOR adds and removes each.
  };
  std::unordered_map<NodeId, OfNode> nodes_;
};

}  // namespace dockherd::agent
