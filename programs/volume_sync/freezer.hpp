// Freezes containers by their cgroups, in version 1 or 2.
//
// Not by `docker pause`: that marks a container as unhealthy, and leaves it frozen when the agent
// ends. Here they thaw at a deadline, and when this program ends by any signal but SIGKILL.
#pragma once

#include <chrono>
#include <condition_variable>
#include <string>
#include <thread>
#include <vector>

#include "programs/volume_sync/files.hpp"

namespace dockherd::volume_sync {

/// From now on a signal thaws what is frozen, and ends the program.
void thaw_at_signals();

class Freezer {
 public:
  /// `cgroups`: the host's /sys/fs/cgroup. `containers`: their ids.
  Freezer(const std::string& cgroups, const std::vector<std::string>& containers);
  ~Freezer();
  Freezer(const Freezer&) = delete;
  Freezer& operator=(const Freezer&) = delete;

  /// False when a container has stopped, and so has no cgroup.
  bool has_found_all() const { return has_found_all_; }
  /// Returns when all are frozen, or the time is over. Leaves out those that are frozen already.
  void freeze(std::chrono::milliseconds longest);
  /// Also those that another program has frozen, if freeze() was not called. Safe in a signal
  /// handler.
  void thaw() const;
  /// Kills their processes, frozen or not.
  void kill() const;
  /// Thaws, and returns for how long they were frozen; nothing when the time was over before.
  std::optional<std::chrono::microseconds> finish();

 private:
  struct Cgroup {
    OwnedDescriptor folder, control;
  };

  void find(int folder, int depth, const std::vector<std::string>& containers);
  bool is_frozen(const Cgroup& cgroup) const;

  bool is_version_1_ = false, has_found_all_ = false;
  std::vector<Cgroup> cgroups_;
  std::chrono::steady_clock::time_point began_, deadline_;
  std::jthread watchdog_;
};

}  // namespace dockherd::volume_sync
