// How far the herd goes to even out its hosts' numbers of containers. Pure.
#pragma once

#include <cstdint>

#include "base/json_fields.hpp"

namespace dockherd::config {

struct Rebalancing {
  std::int64_t moves = 10;     ///< At most, at one time.
  std::int64_t tolerance = 1;  ///< Hosts may differ by so many containers.
  bool interrupts = false;     ///< Containers may have downtime for it.
};

/// The setting and the action have the same members. Those that are absent stay as they are.
inline void read_rebalancing(const JsonReader& reader, Rebalancing& bounds) {
  reader.read("moves", bounds.moves, 1, 1'000);
  reader.read("tolerance", bounds.tolerance, 1, 100'000);
  reader.read("interrupt", bounds.interrupts);
}

}  // namespace dockherd::config
