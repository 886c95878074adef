#include "agent/problems/linux_machine.hpp"

#include <sys/statvfs.h>
#include <unistd.h>

#include <fstream>
#include <sstream>

namespace dockherd::agent {

namespace {

/// The values that are needed are in the first lines.
std::string start_of_file(const char* path) {
  std::string text(512, '\0');
  std::ifstream file(path);
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(file.gcount()));
  return text;
}

std::optional<std::int64_t> meminfo_bytes(const std::string& meminfo, const std::string& name) {
  const std::size_t at = meminfo.find(name);
  std::int64_t kibibytes = 0;
  if (at == meminfo.npos || !(std::istringstream(meminfo.substr(at + name.size())) >> kibibytes))
    return std::nullopt;
  return kibibytes * 1'024;
}

}  // namespace

std::optional<MachineLoad> machine_load_in(const std::string& stat, const std::string& meminfo,
                                           std::int64_t ticks_per_second) {
  std::istringstream ticks(stat);
  std::string cpu;
  std::int64_t user = 0, nice = 0, system = 0, idle = 0, iowait = 0, irq = 0, softirq = 0;
  ticks >> cpu >> user >> nice >> system >> idle >> iowait >> irq >> softirq;
  const auto total = meminfo_bytes(meminfo, "MemTotal:"),
             available = meminfo_bytes(meminfo, "MemAvailable:");
  if (!ticks || !total || !available) return std::nullopt;
  return MachineLoad{(user + nice + system + irq + softirq) * 1'000 / ticks_per_second,
                     *total - *available};
}

std::optional<DiskSpace> LinuxMachine::disk_space(const std::string& path) const {
  struct statvfs disk{};
  if (path.empty() || ::statvfs(path.c_str(), &disk) != 0) return std::nullopt;
  return DiskSpace{static_cast<std::int64_t>(disk.f_blocks * disk.f_frsize),
                   static_cast<std::int64_t>(disk.f_bavail * disk.f_frsize),
                   static_cast<std::int64_t>(disk.f_files),
                   static_cast<std::int64_t>(disk.f_favail)};
}

std::optional<MachineLoad> LinuxMachine::load() const {
  return machine_load_in(start_of_file("/proc/stat"), start_of_file("/proc/meminfo"),
                         ::sysconf(_SC_CLK_TCK));
}

}  // namespace dockherd::agent
