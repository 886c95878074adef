// Recreates a lost host's containers on other hosts, if they ask for it (reschedule_rules).
#pragma once

#include <boost/asio/awaitable.hpp>
#include <list>
#include <memory>
#include <optional>
#include <string>

#include "agent/claims/name_claims.hpp"
#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/reschedule/reschedule_plan.hpp"
#include "agent/controllers/reschedule/specification_backups.hpp"
#include "agent/runtime/host_chooser.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// Acts once a host has been gone for settings.reschedule_after, as the first of a
/// container's holders that is still there, if this side of a split may act.
class Rescheduler {
 public:
  Rescheduler(Herd& herd, NameClaims& claims, SpecificationBackups& backups, HostChooser& hosts,
              ControlLoop& loop);

 private:
  struct Orphan {
    Specification specification;
    std::string hostname;  ///< Where it was.
    OrphanState state;
    bool told = false;  ///< The failure has been logged.
    std::shared_ptr<NameClaims::Ticket> ticket = nullptr;
  };

  void on_lost(const NodeId& node, const std::string& hostname);
  std::optional<Duration> reconcile();
  asio::awaitable<Result<void>> take_steps();
  void observe(Orphan& orphan) const;
  bool this_side_acts() const;
  void look_at_sides();
  /// Returns whether nothing is left to do for it.
  asio::awaitable<bool> take_step(Orphan& orphan, RescheduleStep step);

  Herd& herd_;
  NameClaims& claims_;
  SpecificationBackups& backups_;
  HostChooser& hosts_;
  ControlLoop& loop_;
  ControlLoop::Controller& controller_;
  std::list<Orphan> orphans_;           // A list, as more are added while a step waits.
  std::optional<TimePoint> acts_from_;  ///< Empty while this side of a split may not act.
};

}  // namespace dockherd::agent
