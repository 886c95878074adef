// The round-trip time to a peer, by its last few PINGs. Pure, header only.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>

#include "base/clock.hpp"

namespace dockherd::bus {

/// The median of the last three: a single answer that came late, after a silence, says nothing
/// about the connection.
class RoundTrips {
 public:
  void add(Duration measured, TimePoint now) {
    last_[count_++ % last_.size()] = measured;
    measured_ = now;
  }

  /// Nothing when none was measured since `since`.
  std::optional<Duration> usual(TimePoint since = TimePoint::min()) const {
    if (count_ == 0 || measured_ < since) return std::nullopt;
    if (count_ == 1) return last_[0];
    const auto [low, high] = std::minmax(last_[0], last_[1]);
    return count_ == 2 ? low : std::clamp(last_[2], low, high);
  }

 private:
  std::array<Duration, 3> last_{};
  std::size_t count_ = 0;
  TimePoint measured_;
};

}  // namespace dockherd::bus
