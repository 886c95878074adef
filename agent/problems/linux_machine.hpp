// Measures this machine by statvfs(3) and /proc.
#pragma once

#include "agent/problems/machine_port.hpp"

namespace dockherd::agent {

/// From the texts of /proc/stat and /proc/meminfo; see proc(5). Pure.
std::optional<MachineLoad> machine_load_in(const std::string& stat, const std::string& meminfo,
                                           std::int64_t ticks_per_second);

class LinuxMachine final : public MachinePort {
 public:
  /// Blocks that are reserved for root do not count as free.
  std::optional<DiskSpace> disk_space(const std::string& path) const override;
  std::optional<MachineLoad> load() const override;
};

}  // namespace dockherd::agent
