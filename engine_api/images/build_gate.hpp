// Keeps builds and the herd's own removals of images apart. Docker's classic builder looks at the
// other images for its cache, and fails with "unable to find image" if one disappears meanwhile.
#pragma once

#include <cstddef>

namespace dockherd::engine_api {

/// Each side waits until the other's count is 0, and then holds a Counted of its own.
struct BuildGate {
  std::size_t builds = 0;  ///< Of the classic builder, that pass through this agent.
  std::size_t removals = 0;
};

}  // namespace dockherd::engine_api
