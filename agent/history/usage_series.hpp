// How counters become samples, and samples the points of a chart. Pure.
#pragma once

#include <map>

#include "model/history.hpp"

namespace dockherd::agent {

/// A host keeps one sum for each minute of the last day, and one for each quarter of an hour of the
/// last week.
inline constexpr std::int64_t fine_step = 60, fine_seconds = 24L * 3'600;
inline constexpr std::int64_t coarse_step = 900, coarse_seconds = 7 * fine_seconds;

/// Every member is a sum over time, so samples can be added. The units keep stored numbers short.
struct UsageSum {
  std::int64_t ms = 0;  ///< For how long the host has measured; 0 in the sum of a service.
  std::int64_t cpu_ms = 0;
  std::int64_t memory_kib_seconds = 0, disk_used_mib_seconds = 0;
  std::int64_t disk_io_kib = 0;
  std::int64_t requests = 0, errors = 0;

  UsageSum& operator+=(const UsageSum& other);
};

/// Empty for the host itself.
struct UsageSubject {
  std::string service, project, owner;

  auto operator<=>(const UsageSubject&) const = default;
};
using UsageSamples = std::map<UsageSubject, UsageSum>;

/// What a counter has added since `before`. One that has gone down has started again at 0.
inline std::int64_t increase_of(std::int64_t before, std::int64_t now) {
  return now >= before ? now - before : now;
}

/// The length of the intervals in which so many seconds are shown: at most 300 of them, and a
/// multiple of what is stored.
std::int64_t step_for(std::int64_t seconds);

/// The averages of the sums, by the start of their intervals.
std::vector<model::UsagePoint> points_of(const std::map<std::int64_t, UsageSum>& sums);
/// Adds up the points of two hosts.
std::vector<model::UsagePoint> merge_points(const std::vector<model::UsagePoint>& one,
                                            std::vector<model::UsagePoint> other);

}  // namespace dockherd::agent
