// Whether visitors should be sent to this host. Pure.
#pragma once

#include "agent/controllers/leader.hpp"
#include "agent/state/node_table.hpp"

namespace dockherd::agent {

struct AvailabilityFacts {
  Duration uptime{};              ///< The agent's.
  bool is_set_up = false;         ///< It knows its containers, and has connected its networks.
  bool is_leaving = false;        ///< The host is drained, or is shutting down.
  bool is_outnumbered = false;    ///< It has lost more hosts than it reaches. A tie does not count.
  bool refuses_visitors = false;  ///< The herd has HTTP routes, but no HAProxy listens here.
};

class AvailabilityRule {
 public:
  /// An agent that restarts has met the others by then.
  static constexpr std::chrono::seconds max_undecided_time{15};
  /// Agents and proxies that have crashed are back by then.
  static constexpr std::chrono::seconds unavailable_after{2};

  Availability next(const AvailabilityFacts& facts) {
    if (!facts.is_outnumbered && !facts.refuses_visitors) last_healthy_ = facts.uptime;
    has_booted_ |= facts.is_set_up && !facts.is_outnumbered && facts.uptime >= records_known_after;
    if (facts.is_leaving) return Availability::unavailable;
    if (!has_booted_ && facts.uptime < max_undecided_time) return Availability::undecided;
    return has_booted_ && facts.uptime - last_healthy_ < unavailable_after
               ? Availability::available
               : Availability::unavailable;
  }

 private:
  bool has_booted_ = false;
  Duration last_healthy_{};
};

}  // namespace dockherd::agent
