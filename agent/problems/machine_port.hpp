// Port: the disks, CPUs and memory of the machine that the agent runs on.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace dockherd::agent {

struct DiskSpace {
  std::int64_t bytes = 0, free_bytes = 0;
  std::int64_t inodes = 0, free_inodes = 0;  ///< 0 if the file system has no fixed number.
};

struct MachineLoad {
  std::int64_t cpu_ms = 0;        ///< Since the boot, of all CPUs together.
  std::int64_t memory_bytes = 0;  ///< Without what the kernel could free.
};

struct ContainerLoad {
  std::int64_t cpu_ms = 0;         ///< Since its start.
  std::int64_t memory_bytes = 0;   ///< Without the file cache that can be dropped at once.
  std::int64_t disk_io_bytes = 0;  ///< Read and written since its start.

  bool operator==(const ContainerLoad&) const = default;
};

class MachinePort {
 public:
  virtual ~MachinePort() = default;

  /// Of the file system that holds a path; nothing if this machine has no such path.
  virtual std::optional<DiskSpace> disk_space(const std::string& path) const = 0;
  virtual std::optional<MachineLoad> load() const = 0;
  /// By the container's full id. Nothing if only its daemon can tell.
  virtual std::optional<ContainerLoad> load_of(const std::string& container) = 0;
};

}  // namespace dockherd::agent
