#include "agent/problems/machine_watcher.hpp"

#include "agent/problems/host_problems.hpp"
#include "agent/state/docker_watcher.hpp"

namespace dockherd::agent {

MachineWatcher::MachineWatcher(Herd& herd, const Daemons& daemons,
                               const config::SettingsStore* state, ControlLoop& loop,
                               MachinePort* machine)
    : herd_(herd), daemons_(daemons), machine_(machine) {
  if (state != nullptr) state_directory_ = state->directory();
  if (machine == nullptr || !herd.settings.daemon_address.starts_with("unix:")) return;
  loop.add_for_host("machine", std::chrono::seconds(1), [this, &loop] {
    if (!docker_root_) loop.begin("machine", find_docker_root(), std::chrono::seconds(10));
    announce_full_disk();
    measure_cpus();
  });
}

void MachineWatcher::announce_full_disk() {
  NodeStatus& status = herd_.own_status();
  const std::optional<DiskSpace> disk = machine_->disk_space(docker_root_.value_or(""));
  const bool is_full = disk && is_nearly_full(*disk, status.is_disk_full);
  if (std::exchange(status.is_disk_full, is_full) == is_full) return;
  herd_.log->warn(is_full ? "the disk is nearly full, so new containers go to other hosts"
                          : "the disk has room for new containers again");
  herd_.bus.notify_all(std::string(topic_status), encode_status(status));
}

void MachineWatcher::measure_cpus() {
  const TimePoint now = herd_.clock.now();
  if (busy_cpus_ && last_cpu_ms_ && now - last_cpu_ms_->first < std::chrono::seconds(5)) return;
  const std::optional<MachineLoad> reading = load();
  if (!reading) return;
  if (last_cpu_ms_)
    busy_cpus_ = static_cast<double>(reading->cpu_ms - last_cpu_ms_->second) /
                 std::chrono::duration<double, std::milli>(now - last_cpu_ms_->first).count();
  last_cpu_ms_.emplace(now, reading->cpu_ms);
}

std::optional<MachineLoad> MachineWatcher::load() const {
  if (machine_ == nullptr || !herd_.settings.daemon_address.starts_with("unix:"))
    return std::nullopt;
  return machine_->load();
}

asio::awaitable<Result<void>> MachineWatcher::find_docker_root() {
  const HostDaemon own = daemons_.own();
  const auto info = co_await own.find("/info");
  if (!info) co_return info.error();
  docker_root_ = find_text(*info, "DockerRootDir");
  co_return Result<void>();
}

std::vector<std::string> MachineWatcher::paths() const {
  if (machine_ == nullptr) return {};
  return {docker_root_.value_or(""), state_directory_};
}

std::optional<DiskSpace> MachineWatcher::space() const {
  for (const std::string& path : paths()) {
    if (const auto disk = machine_->disk_space(path)) return disk;
  }
  return std::nullopt;
}

std::optional<model::Problem> MachineWatcher::find_problem() {
  std::optional<model::Problem> worst;
  for (const std::string& path : paths()) {
    const std::optional<DiskSpace> disk = machine_->disk_space(path);
    auto problem = disk ? check_disk(herd_.settings.hostname, path, *disk, is_low_) : std::nullopt;
    if (problem && (!worst || problem->severity > worst->severity)) worst = std::move(problem);
  }
  is_low_ = worst.has_value();
  return worst;
}

}  // namespace dockherd::agent
