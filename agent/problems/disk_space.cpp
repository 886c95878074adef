#include "agent/problems/disk_space.hpp"

#include <sys/statvfs.h>

namespace dockherd::agent {

std::optional<DiskSpace> read_disk_space(const std::string& path) {
  struct statvfs system {};

  if (::statvfs(path.c_str(), &system) != 0) return std::nullopt;
  return DiskSpace{static_cast<std::int64_t>(system.f_blocks * system.f_frsize),
                   static_cast<std::int64_t>(system.f_bavail * system.f_frsize),
                   static_cast<std::int64_t>(system.f_files),
                   static_cast<std::int64_t>(system.f_favail)};
}

}  // namespace dockherd::agent
