// Reads a container's counters from its cgroups, of version 1 or 2. Asking the daemon costs it and
// containerd about a hundred times as much.
#pragma once

#include <filesystem>

#include "agent/problems/machine_port.hpp"

namespace dockherd::agent {

class CgroupReader {
 public:
  explicit CgroupReader(std::filesystem::path root = "/sys/fs/cgroup") : root_(std::move(root)) {}

  /// Nothing if the container does not run, or is not in the same folder as the first one found.
  std::optional<ContainerLoad> read(const std::string& container);

 private:
  void find_parent(const std::string& container);

  std::filesystem::path root_;
  bool is_version_2_ = false;
  /// The folder of the containers' cgroups, below the root of a hierarchy: "system.slice".
  std::optional<std::filesystem::path> parent_;
  std::uint64_t misses_ = 0;
};

}  // namespace dockherd::agent
