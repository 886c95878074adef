// The files that the kernel knows of a mount, each by a number, and their paths at the server.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>
#include "programs/shared_fs/protocol.hpp"

namespace dockherd::shared_fs {

struct Node {
  std::string path;
  std::int64_t inode = 0, type = 0;
  std::uint64_t lookups = 0, opens = 0;
  std::int64_t open_handle = 0;  ///< That of its last open.
  /// The handle for reading, as long as the file has not changed. The kernel then keeps its pages.
  std::int64_t unchanged_handle = 0;
  bool is_hidden = false;  ///< It was removed while it was open, and has another name until then.
  std::chrono::steady_clock::time_point told{};  ///< When the kernel last got its attributes.
};

/// For all threads of a mount.
class Nodes {
 public:
  /// The mount's root, which has only the folder "files". That is the server's root.
  static constexpr std::uint64_t root = 1;

  /// The kernel has one more reference to the node that this returns.
  std::uint64_t look_up(const std::string& path, const Attributes& attributes);
  void forget(std::uint64_t id, std::uint64_t lookups);
  Node find(std::uint64_t id) const;
  std::optional<std::uint64_t> id_of(const std::string& path) const;
  /// False when another file has the node's path by now, so that the kernel must look it up again.
  bool confirm(std::uint64_t id, const Attributes& attributes);

  template <typename Change>
  Node change(std::uint64_t id, Change how) {
    const std::scoped_lock lock(mutex_);
    const auto node = nodes_.find(id);
    if (node != nodes_.end()) how(node->second);
    return node == nodes_.end() ? Node() : node->second;
  }
  /// Also all that is below. With `exchanges` those at `to` get the old paths.
  void rename(const std::string& from, const std::string& to, bool exchanges);
  void remove(const std::string& path);

  /// Notes that a file has changed, or with an empty path that any may have. Returns the nodes
  /// whose attributes the kernel may still believe, with when it got them.
  std::vector<std::pair<std::uint64_t, std::chrono::steady_clock::time_point>> outdate(
      const std::string& path);

 private:
  std::vector<std::pair<std::string, std::uint64_t>> take_tree(const std::string& top);

  mutable std::mutex mutex_;
  std::unordered_map<std::uint64_t, Node> nodes_;
  std::map<std::string, std::uint64_t> by_path_;
  std::uint64_t last_id_ = root;
};

}  // namespace dockherd::shared_fs
