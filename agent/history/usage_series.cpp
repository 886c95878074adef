#include "agent/history/usage_series.hpp"

#include <cmath>

namespace dockherd::agent {

UsageSum& UsageSum::operator+=(const UsageSum& other) {
  ms += other.ms;
  cpu_ms += other.cpu_ms;
  memory_kib_seconds += other.memory_kib_seconds;
  disk_used_mib_seconds += other.disk_used_mib_seconds;
  disk_io_kib += other.disk_io_kib;
  requests += other.requests;
  errors += other.errors;
  return *this;
}

std::int64_t step_for(std::int64_t seconds) {
  constexpr std::int64_t max_points = 300;
  if (seconds > fine_seconds) return seconds <= max_points * coarse_step ? coarse_step : 3'600;
  return seconds <= max_points * fine_step ? fine_step : 300;
}

std::vector<model::UsagePoint> points_of(const std::map<std::int64_t, UsageSum>& sums) {
  std::vector<model::UsagePoint> points;
  for (const auto& [time, sum] : sums) {
    if (sum.ms <= 0) continue;
    const auto per_second = [ms = static_cast<double>(sum.ms)](std::int64_t total, double unit) {
      return static_cast<std::int64_t>(std::round(static_cast<double>(total) * unit * 1'000 / ms));
    };
    points.push_back({time, static_cast<double>(per_second(sum.cpu_ms, 10)) / 10'000,
                      per_second(sum.memory_kib_seconds, 1 << 10),
                      per_second(sum.disk_used_mib_seconds, 1 << 20),
                      per_second(sum.disk_io_kib, 1 << 10), sum.requests, sum.errors});
  }
  return points;
}

std::vector<model::UsagePoint> merge_points(const std::vector<model::UsagePoint>& one,
                                            std::vector<model::UsagePoint> other) {
  other.insert(other.end(), one.begin(), one.end());
  std::map<std::int64_t, model::UsagePoint> by_time;
  for (const model::UsagePoint& point : other) {
    model::UsagePoint& total = by_time[point.time];
    total.time = point.time;
    total.cpus += point.cpus;
    total.memory_bytes += point.memory_bytes;
    total.disk_used_bytes += point.disk_used_bytes;
    total.disk_bytes_per_second += point.disk_bytes_per_second;
    total.requests += point.requests;
    total.errors += point.errors;
  }
  std::vector<model::UsagePoint> merged;
  merged.reserve(by_time.size());
  for (const auto& [time, total] : by_time) merged.push_back(total);
  return merged;
}

}  // namespace dockherd::agent
