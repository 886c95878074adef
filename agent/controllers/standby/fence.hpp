// Ends containers whose lease has run out while the Docker daemon is dead or hangs.
//
// A helper container gets their deadlines on its standard input, again after each renewal. If the
// agent ends, the daemon closes that input, and the helper exits and harms nothing. If the daemon
// dies, containerd keeps the input open, and the helper kills them when their time is up.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/standby/volume_tools.hpp"

namespace dockherd::agent {

class Fence {
 public:
  using Deadlines = std::map<std::string, TimePoint>;  ///< By container id.

  Fence(Herd& herd, VolumeTools& tools, ControlLoop& loop);

  enum class Owner { volumes, singletons };
  /// Replaces the deadlines of that owner. Of two for one container, the earlier one holds.
  void set(Owner owner, Deadlines deadlines);
  /// Whether a helper has deadlines that cannot be moved. A renewal would not save the containers.
  bool is_stuck() const;

 private:
  std::optional<Duration> reconcile();
  asio::awaitable<Result<void>> update();
  asio::awaitable<Result<void>> send_deadlines();

  Herd& herd_;
  VolumeTools& tools_;
  ControlLoop& loop_;
  ControlLoop::Controller& controller_;
  std::map<Owner, Deadlines> by_owner_;
  Deadlines wanted_;
  bool is_outdated_ = false, has_failed_ = false, is_armed_ = false;
  std::optional<TimePoint> waiting_since_;  // For the helper to take new deadlines.
  Tool helper_;
};

}  // namespace dockherd::agent
