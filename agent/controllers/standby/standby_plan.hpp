// How many standbys a group lacks, and which it needs no more. Pure.
#pragma once

#include <string>
#include <vector>
#include "agent/runtime/volume_group.hpp"
#include "base/clock.hpp"

namespace dockherd::agent {

struct StandbySight {
  StandbyHost standby;
  /// It has been away or has failed for a while, or is cordoned. Another is to take its place.
  bool is_given_up = false;
  bool is_forgotten = false;
  bool is_needed = false;  ///< The volumes are about to move there.
  bool lacks_images = false;
};

struct StandbyPlan {
  std::size_t missing = 0;
  std::vector<std::string> dropped;
  /// These have nothing worth keeping, and go when another host takes their place.
  std::vector<std::string> replaceable;
};

/// A whole copy is dropped only when as many others as are wanted are whole and up to date, and
/// have the images.
StandbyPlan plan_standbys(const std::vector<StandbySight>& standbys, std::size_t wanted);

/// Whether a copy of that age has fallen behind.
inline bool is_late(Duration age, Duration interval) {
  return age > 2 * interval + std::chrono::seconds(10);
}

}  // namespace dockherd::agent
