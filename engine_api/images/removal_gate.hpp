// Keeps the herd's own removals of images apart from the calls that go through all images. If one
// disappears meanwhile, Docker's classic builder fails, and so does a list in containerd's store.
#pragma once

#include <cstddef>

namespace dockherd::engine_api {

/// A reader counts itself, and then waits for the removal under way. A removal begins only while
/// there is no reader.
struct RemovalGate {
  std::size_t readers = 0;
  std::size_t removals = 0;
};

}  // namespace dockherd::engine_api
