// Watches the free space of the disks that hold Docker's data and the agent's state.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/problems/disk_space.hpp"
#include "agent/state/host_daemon.hpp"
#include "model/problem.hpp"

namespace dockherd::agent {

class SpaceWatcher {
 public:
  /// Without a `probe` nothing is measured.
  SpaceWatcher(Herd& herd, const Daemons& daemons, const config::SettingsStore* state,
               ControlLoop& loop, DiskProbe probe);

  /// That of Docker's data, if this agent can see it, and else that of its own state.
  std::optional<DiskSpace> space() const;
  /// Measures now.
  std::optional<model::Problem> find_problem();

 private:
  asio::awaitable<Result<void>> find_docker_root();
  std::vector<std::string> paths() const;

  Herd& herd_;
  const Daemons& daemons_;
  DiskProbe probe_;
  std::string state_directory_;
  std::optional<std::string> docker_root_;
  bool is_low_ = false;
};

}  // namespace dockherd::agent
