// How long the placement rules of one create may keep the agent's only thread. Must not know rules.
#pragma once

#include <algorithm>
#include <chrono>
#include <ctime>

#include "base/limits.hpp"

namespace dockherd::placement {

/// What one piece takes at most, before others have their turn.
inline constexpr std::chrono::milliseconds longest_piece{2};

/// Counts only CPU time that is used within pieces, so that neither a busy host nor other
/// work in between shortens the budget.
class CpuBudget {
 public:
  explicit CpuBudget(std::chrono::microseconds most = limits::arbitration_time)
      : left_(most), end_(now() + most) {}

  /// Before the first call there is one piece already, which may use the whole budget.
  void begin_piece() {
    begun_ = now();
    end_ = begun_ + std::min<std::chrono::nanoseconds>(left_, longest_piece);
    over_ = false;
  }
  void end_piece() { left_ -= now() - begun_; }

  /// Whether the time of this piece is over; it then stays so. Takes a third of a microsecond.
  bool is_over() {
    over_ = over_ || now() >= end_;
    return over_;
  }
  /// There is no time for another piece.
  bool is_used_up() const { return left_ <= std::chrono::nanoseconds(0); }

 private:
  static std::chrono::nanoseconds now() {
    timespec time{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
  }

  std::chrono::nanoseconds left_;
  std::chrono::nanoseconds begun_{};
  std::chrono::nanoseconds end_;
  bool over_ = false;
};

}  // namespace dockherd::placement
