// Which node serves which endpoint (ZRE group). State without I/O; must not know sessions.
#pragma once

#include <cstddef>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "base/ids.hpp"

namespace dockherd::bus {

/// Maps groups to members, and nodes to groups, in memory. The name of a group is stored
/// once, however many members it has. All results are sorted, so that they do not depend on the
/// order of hash tables.
/// Owner: Membership.
class AddressTable {
 public:
  /// False when the node is a member already.
  bool join(const std::string& group, const NodeId& node);
  /// False when the node is no member.
  bool leave(const std::string& group, const NodeId& node);
  /// The node leaves all its groups.
  void remove(const NodeId& node);

  bool is_member(const std::string& group, const NodeId& node) const;
  /// Sorted by id. The reference is valid until the next change.
  const std::vector<NodeId>& members(const std::string& group) const;
  std::vector<std::string> groups_of(const NodeId& node) const;
  std::size_t group_count(const NodeId& node) const;

 private:
  // Nodes of an unordered_map keep their address, so a member's list can point at the keys.
  using GroupMap = std::unordered_map<std::string, std::vector<NodeId>>;

  GroupMap groups_;
  std::unordered_map<NodeId, std::unordered_set<const std::string*>> nodes_;
};

}  // namespace dockherd::bus
