#include "agent/problems/space_watcher.hpp"

#include "agent/problems/host_problems.hpp"

namespace dockherd::agent {

SpaceWatcher::SpaceWatcher(Herd& herd, const Daemons& daemons, const config::SettingsStore* state,
                           ControlLoop& loop, DiskProbe probe)
    : herd_(herd), daemons_(daemons), probe_(std::move(probe)) {
  if (state != nullptr) state_directory_ = state->directory();
  if (!probe_ || !herd.settings.daemon_address.starts_with("unix:")) return;
  loop.add_for_host("disk space", std::chrono::seconds(1), [this, &loop] {
    if (!docker_root_) loop.begin("disk space", find_docker_root(), std::chrono::seconds(10));
  });
}

asio::awaitable<Result<void>> SpaceWatcher::find_docker_root() {
  const HostDaemon own = daemons_.own();
  const auto info = co_await own.find("/info");
  if (!info) co_return info.error();
  docker_root_ = find_text(*info, "DockerRootDir");
  co_return Result<void>();
}

std::vector<std::string> SpaceWatcher::paths() const {
  if (!probe_) return {};
  return {docker_root_.value_or(""), state_directory_};
}

std::optional<DiskSpace> SpaceWatcher::space() const {
  for (const std::string& path : paths()) {
    if (const auto disk = probe_(path)) return disk;
  }
  return std::nullopt;
}

std::optional<model::Problem> SpaceWatcher::find_problem() {
  std::optional<model::Problem> worst;
  for (const std::string& path : paths()) {
    const std::optional<DiskSpace> disk = probe_(path);
    auto problem = disk ? check_disk(herd_.settings.hostname, path, *disk, is_low_) : std::nullopt;
    if (problem && (!worst || problem->severity > worst->severity)) worst = std::move(problem);
  }
  is_low_ = worst.has_value();
  return worst;
}

}  // namespace dockherd::agent
