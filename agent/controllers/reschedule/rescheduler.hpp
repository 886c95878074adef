// Recreates a lost host's containers on other hosts, if they ask for it (reschedule_rules).
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/claims/name_claims.hpp"
#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/reschedule/specification_backups.hpp"
#include "agent/runtime/host_chooser.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// Purpose: acts once a host has been gone for settings.reschedule_after, as the first of a
/// container's holders that is still there, if this side of a split may act.
/// Owned by Node. One thread only.
class Rescheduler {
 public:
  Rescheduler(Herd& herd, NameClaims& claims, SpecificationBackups& backups, HostChooser& hosts,
              ControlLoop& loop);

 private:
  struct Orphan {
    Specification specification;
    std::string hostname;   ///< Where it was.
    TimePoint due;          ///< It is not recreated before this.
    bool over = false;      ///< It runs again, or another agent has to recreate it.
    bool told = false;      ///< The failure has been logged.
    bool in_doubt = false;  ///< This agent may have created it without starting it.
    TimePoint begin_due{};  ///< If in doubt: it is not started before this.
    /// If in doubt: the claim on its name, which keeps other holders from recreating it too.
    std::shared_ptr<NameClaims::Ticket> ticket;
  };
  enum class Step { forget, wait, act, begin };

  void on_lost(const NodeId& node, const std::string& hostname);
  std::optional<Duration> reconcile();
  asio::awaitable<Result<void>> take_steps();
  Step step_for(const Orphan& orphan, TimePoint now) const;
  bool is_there(const std::string& name) const;
  bool this_side_acts() const;
  void look_at_sides();
  asio::awaitable<void> act(std::size_t index);
  asio::awaitable<void> begin(std::size_t index);
  asio::awaitable<Result<bool>> begin_at(NodeId node, std::string id, std::string superseded);
  asio::awaitable<Result<std::string>> make(Specification specification, std::string lost_host,
                                            std::shared_ptr<NameClaims::Ticket>& in_doubt);

  Herd& herd_;
  NameClaims& claims_;
  SpecificationBackups& backups_;
  HostChooser& hosts_;
  ControlLoop& loop_;
  ControlLoop::Controller& controller_;
  std::vector<Orphan> orphans_;
  std::optional<TimePoint> acts_from_;  ///< Empty while this side of a split may not act.
};

}  // namespace dockherd::agent
