// Restarts unhealthy containers with growing pauses, and moves those that restarts do not help.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/health/monitored_containers.hpp"
#include "agent/runtime/own_containers.hpp"
#include "agent/runtime/replace/mover.hpp"

namespace dockherd::agent {

/// What was tried for one container, and what comes next. Pure.
class Treatment {
 public:
  /// What is to be done now.
  placement::Cure due(const Ward& ward, TimePoint now);
  void done(placement::Cure cure);
  unsigned restarts() const { return restarts_; }

 private:
  unsigned restarts_ = 0;  // Since it was healthy for long.
  unsigned in_vain_ = 0;   // Since it was healthy at all.
  unsigned moves_ = 0;
  std::optional<TimePoint> healthy_since_, unhealthy_since_;
};

/// One thread only.
class HealthKeeper {
 public:
  HealthKeeper(Herd& herd, const OwnContainers& own_containers, Wards& wards, Mover& mover,
               ControlLoop& loop);

 private:
  void reconcile();
  asio::awaitable<Result<void>> treat(std::string id, placement::Cure cure);
  asio::awaitable<bool> is_to_be_treated(std::string id);

  Herd& herd_;
  const OwnContainers& own_containers_;
  Wards& wards_;
  Mover& mover_;
  ControlLoop& loop_;
  std::map<std::string, Treatment> treatments_;
  std::map<std::string, TimePoint> restarted_;
  std::size_t under_way_ = 0;
};

}  // namespace dockherd::agent
