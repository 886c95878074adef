// Remembers for some minutes which host of a herd answered by ssh. Otherwise every command would
// wait for ssh's timeout while the first host of a context is down.
#pragma once

#include <cstddef>

#include "cli/herd/herd_target.hpp"

namespace dockherd::cli {

/// An index into the target's addresses; 0 when nothing is remembered.
std::size_t last_responder(const HerdTarget& target);

/// A failure to write is ignored, as it only costs the next command some time.
void remember_responder(const HerdTarget& target, std::size_t address);

}  // namespace dockherd::cli
