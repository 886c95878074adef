// Measures this machine by statvfs(3), /proc and the cgroups.
#pragma once

#include "agent/problems/cgroup_reader.hpp"

namespace dockherd::agent {

/// From the texts of /proc/stat and /proc/meminfo; see proc(5). Pure.
std::optional<MachineLoad> machine_load_in(const std::string& stat, const std::string& meminfo,
                                           std::int64_t ticks_per_second);

class LinuxMachine final : public MachinePort {
 public:
  /// Blocks that are reserved for root do not count as free.
  std::optional<DiskSpace> disk_space(const std::string& path) const override;
  std::optional<MachineLoad> load() const override;
  std::optional<ContainerLoad> load_of(const std::string& container) override {
    return cgroups_.read(container);
  }

 private:
  CgroupReader cgroups_;
};

}  // namespace dockherd::agent
