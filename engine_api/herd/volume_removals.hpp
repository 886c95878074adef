// Tells a volume that was removed through the herd from one that was pruned at its daemon. The
// daemon's event is the same for both, but only the first is an order to remove its standbys. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"

namespace dockherd::engine_api {

class VolumeRemovals {
 public:
  /// The name of a volume; empty for a prune; nothing for a request that removes no volume.
  using Order = std::optional<std::string>;

  /// Call these around each request that this agent sends to its own daemon.
  Order begin(std::string_view method, std::string_view target, TimePoint now);
  void end(const Order& order, TimePoint now);

  bool was_ordered(const std::string& volume, TimePoint now) const;

 private:
  std::map<std::string, TimePoint> valid_until_;
};

}  // namespace dockherd::engine_api
