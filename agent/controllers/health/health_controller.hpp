// Restarts unhealthy containers with growing pauses, and moves those that restarts do not help.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/health/monitored_containers.hpp"
#include "agent/runtime/own_containers.hpp"
#include "agent/runtime/replace/mover.hpp"

namespace dockherd::agent {

/// What was tried for one container, and what comes next. Pure.
class RemedyHistory {
 public:
  /// What is to be done now.
  placement::Remedy due(const MonitoredContainer& container, TimePoint now);
  void done(placement::Remedy remedy);
  unsigned restarts() const { return restarts_; }

 private:
  unsigned restarts_ = 0;  // Since it was last healthy for ten minutes.
  unsigned in_vain_ = 0;   // Restarts since it was last healthy at all.
  unsigned moves_ = 0;
  std::optional<TimePoint> healthy_since_, unhealthy_since_;
};

class HealthController {
 public:
  HealthController(Herd& herd, const OwnContainers& own_containers, MonitoredContainers& monitored,
                   Mover& mover, ControlLoop& loop);

 private:
  void reconcile();
  asio::awaitable<Result<void>> apply_remedy(std::string id, placement::Remedy remedy);
  asio::awaitable<bool> still_needs_remedy(std::string id);

  Herd& herd_;
  const OwnContainers& own_containers_;
  MonitoredContainers& monitored_;
  Mover& mover_;
  ControlLoop& loop_;
  std::map<std::string, RemedyHistory> histories_;
  std::map<std::string, TimePoint> restarted_;
  std::size_t under_way_ = 0;
};

}  // namespace dockherd::agent
