// Remembers for some minutes which host of a herd answered by ssh. Otherwise every command would
// wait for ssh's timeout while the first host of a context is down.
#pragma once

#include <cstddef>

#include "cli/herd/herd_target.hpp"

namespace dockherd::cli {

/// An index into the target's addresses. When nothing is remembered it is the host of the docker
/// command's context, so that a failure of that host is noticed; otherwise 0.
std::size_t last_responder(const HerdTarget& target);

/// The docker command's context follows. A failure to write is ignored, as it only costs the next
/// command some time.
void remember_responder(const HerdTarget& target, std::size_t address);

}  // namespace dockherd::cli
