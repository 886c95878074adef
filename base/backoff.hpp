// Exponential backoff between retries. Pure.
#pragma once

#include <algorithm>
#include <utility>

#include "base/clock.hpp"

namespace dockherd {

class Backoff {
 public:
  Backoff(Duration first, Duration longest) : first_(first), longest_(longest), next_(first) {}

  /// The delay before the next try. Each call doubles it, up to the longest.
  Duration next() { return std::exchange(next_, std::min(2 * next_, longest_)); }
  void reset() { next_ = first_; }

 private:
  Duration first_, longest_, next_;
};

}  // namespace dockherd
