// Until when a primary may let its containers run, where the herd fails over by itself. Pure.
//
// Other agents fail over when they have seen no renewal for `after`. They saw the last one after it
// was begun, and the primary stops the containers half of `after` from that beginning. So the
// clocks need not agree, only run at about the same rate.
#pragma once

#include <algorithm>
#include <optional>
#include "base/clock.hpp"

namespace dockherd::agent {

class Lease {
 public:
  /// A new agent does not know when the last one has renewed it.
  void inherit(TimePoint now, Duration after) { end_by(now + after / 6, after); }
  /// A renewal that fails may count all the same. An `after` of 0 gives the lease up.
  void attempt(TimePoint now, Duration after) { end_by(now + after / 2, after); }
  void renewed(TimePoint began, Duration after) {
    end_.reset();
    attempt(began, after);
  }

  /// Nothing: the containers may run for ever.
  std::optional<TimePoint> end() const { return end_; }
  bool has_ended(TimePoint now) const { return end_ && now >= *end_; }
  /// How long a container may take to stop then.
  std::chrono::seconds grace() const {
    return std::min(std::chrono::floor<std::chrono::seconds>(after_ / 6), std::chrono::seconds(30));
  }

  /// When the Fence kills those that still run: after their grace period, and before a failover.
  std::optional<TimePoint> kill_time() const {
    return end_ ? std::optional(*end_ + after_ / 3) : std::nullopt;
  }

  static Duration renewal_interval(Duration after) { return after / 10; }

 private:
  void end_by(TimePoint end, Duration after) {
    if (after == Duration() || (end_ && *end_ <= end)) return;
    end_ = end;
    after_ = after;
  }

  std::optional<TimePoint> end_;
  Duration after_{};
};

}  // namespace dockherd::agent
