#include "programs/shared_fs/nodes.hpp"

#include <sys/stat.h>

namespace dockherd::shared_fs {

namespace {

/// A node stands for whatever has its path, unless it is open: the kernel has one cache for each.
bool can_stand_for(const Node& node, const Attributes& attributes) {
  return node.type == (attributes.mode & S_IFMT) &&
         (node.opens == 0 || node.inode == attributes.inode);
}

}  // namespace

std::uint64_t Nodes::look_up(const std::string& path, const Attributes& attributes) {
  const std::scoped_lock lock(mutex_);
  std::uint64_t& id = by_path_[path];
  if (id == 0 || !can_stand_for(nodes_[id], attributes)) id = ++last_id_;
  Node& node = nodes_[id];
  node.path = path;
  node.inode = attributes.inode;
  node.type = attributes.mode & S_IFMT;
  node.told = std::chrono::steady_clock::now();
  ++node.lookups;
  return id;
}

bool Nodes::confirm(std::uint64_t id, const Attributes& attributes) {
  bool is_it = false;
  change(id, [&](Node& node) {
    is_it = can_stand_for(node, attributes);
    if (is_it) node.inode = attributes.inode;
    node.told = std::chrono::steady_clock::now();
  });
  return is_it;
}

void Nodes::forget(std::uint64_t id, std::uint64_t lookups) {
  const std::scoped_lock lock(mutex_);
  const auto node = nodes_.find(id);
  if (node == nodes_.end() || (node->second.lookups -= lookups) > 0) return;
  if (const auto named = by_path_.find(node->second.path);
      named != by_path_.end() && named->second == id)
    by_path_.erase(named);
  nodes_.erase(node);
}

Node Nodes::find(std::uint64_t id) const {
  const std::scoped_lock lock(mutex_);
  const auto node = nodes_.find(id);
  return node == nodes_.end() ? Node() : node->second;
}

std::optional<std::uint64_t> Nodes::id_of(const std::string& path) const {
  const std::scoped_lock lock(mutex_);
  const auto named = by_path_.find(path);
  return named == by_path_.end() ? std::nullopt : std::optional(named->second);
}

void Nodes::remove(const std::string& path) {
  const std::scoped_lock lock(mutex_);
  by_path_.erase(path);
}

/// Each with the rest of its path.
std::vector<std::pair<std::string, std::uint64_t>> Nodes::take_tree(const std::string& top) {
  std::vector<std::pair<std::string, std::uint64_t>> taken;
  if (const auto named = by_path_.extract(top)) taken.emplace_back("", named.mapped());
  const std::string below = top + "/";
  for (auto each = by_path_.lower_bound(below);
       each != by_path_.end() && each->first.starts_with(below); each = by_path_.erase(each))
    taken.emplace_back(each->first.substr(top.size()), each->second);
  return taken;
}

void Nodes::rename(const std::string& from, const std::string& to, bool exchanges) {
  const std::scoped_lock lock(mutex_);
  const auto moved = take_tree(from), replaced = take_tree(to);
  for (const auto& [rest, id] : moved) by_path_[nodes_[id].path = to + rest] = id;
  for (const auto& [rest, id] : replaced) {
    if (exchanges) by_path_[nodes_[id].path = from + rest] = id;
  }
}

std::vector<std::pair<std::uint64_t, std::chrono::steady_clock::time_point>> Nodes::outdate(
    const std::string& path) {
  const std::scoped_lock lock(mutex_);
  std::vector<std::pair<std::uint64_t, std::chrono::steady_clock::time_point>> believed;
  const auto since = std::chrono::steady_clock::now() - 2 * lease_length;
  const auto outdate_node = [&](std::uint64_t id, Node& node) {
    node.unchanged_handle = 0;
    if (node.told > since) believed.emplace_back(id, node.told);
  };
  if (path.empty()) {
    for (auto& [id, node] : nodes_) outdate_node(id, node);
  } else if (const auto named = by_path_.find(path); named != by_path_.end()) {
    outdate_node(named->second, nodes_[named->second]);
  }
  return believed;
}

}  // namespace dockherd::shared_fs
