// What to do next for a container of a lost host. Pure.
#pragma once

#include <optional>

#include "base/clock.hpp"

namespace dockherd::agent {

/// The first holder of a specification may not have it, because it had no room or missed the
/// notice. Then the next holder acts after this delay.
inline constexpr std::chrono::seconds holders_turn{10};

struct OrphanState {
  bool is_host_lost = true;  ///< False when it is back, or is not remembered as lost any more.
  bool is_name_taken = false;
  bool in_doubt = false;  ///< This agent may have created the successor without starting it.
  /// How many of the holders before this agent are there; nothing when it is no holder.
  std::optional<int> holders_before = 0;
  std::optional<TimePoint> side_acts_from =
      TimePoint();  ///< Nothing: this side of a split must not.
  TimePoint replace_at{};
  TimePoint resume_at{};
};

enum class RescheduleStep { forget, wait, replace, resume };

inline RescheduleStep plan_reschedule(const OrphanState& orphan, TimePoint now) {
  using enum RescheduleStep;
  if (!orphan.is_host_lost || (orphan.is_name_taken && !orphan.in_doubt)) return forget;
  if (orphan.is_name_taken) return now < orphan.resume_at ? wait : resume;
  if (!orphan.side_acts_from || now < *orphan.side_acts_from) return wait;
  if (!orphan.holders_before) return forget;
  return now < orphan.replace_at + *orphan.holders_before * holders_turn ? wait : replace;
}

}  // namespace dockherd::agent
