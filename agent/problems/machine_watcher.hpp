// Watches this machine: the disks that hold Docker's data and the agent's state, and its load.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/problems/machine_port.hpp"
#include "agent/state/host_daemon.hpp"
#include "model/problem.hpp"

namespace dockherd::agent {

class MachineWatcher {
 public:
  /// Without a `machine` nothing is measured.
  MachineWatcher(Herd& herd, const Daemons& daemons, const config::SettingsStore* state,
                 ControlLoop& loop, MachinePort* machine);

  /// That of Docker's data, if this agent can see it, and else that of its own state.
  std::optional<DiskSpace> space() const;
  /// Nothing if the daemon is on another machine.
  std::optional<MachineLoad> load() const;
  std::optional<ContainerLoad> load_of(const std::string& container) const {
    return machine_ == nullptr ? std::nullopt : machine_->load_of(container);
  }
  /// How many CPUs have been busy in the last few seconds.
  std::optional<double> busy_cpus() const { return busy_cpus_; }
  /// Measures now.
  std::optional<model::Problem> find_problem();

 private:
  asio::awaitable<Result<void>> find_docker_root();
  std::vector<std::string> paths() const;
  void announce_full_disk();
  void measure_cpus();

  Herd& herd_;
  const Daemons& daemons_;
  MachinePort* machine_;
  std::string state_directory_;
  std::optional<std::string> docker_root_;
  bool is_low_ = false;
  std::optional<std::pair<TimePoint, std::int64_t>> last_cpu_ms_;
  std::optional<double> busy_cpus_;
};

}  // namespace dockherd::agent
