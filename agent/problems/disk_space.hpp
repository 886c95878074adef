// How much room a file system has.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace dockherd::agent {

struct DiskSpace {
  std::int64_t bytes = 0, free_bytes = 0;
  std::int64_t inodes = 0, free_inodes = 0;  ///< 0 if the file system has no fixed number.
};

/// Port: the file system that holds a path; nothing if this machine has no such path.
using DiskProbe = std::function<std::optional<DiskSpace>(const std::string& path)>;

/// The real one. Blocks that are reserved for root do not count as free.
std::optional<DiskSpace> read_disk_space(const std::string& path);

}  // namespace dockherd::agent
