// Services that share a volume, a folder, a host-local network or a namespace run on one host, and
// so do those that share something with any of them. Pure.
#pragma once

#include <vector>

#include "compose/translation/service_draft.hpp"

namespace dockherd::compose {

/// Gives each service all that its group is tied to, so that whichever is placed first goes to the
/// host that has the data of the others.
void colocate(std::vector<ServiceDraft>& drafts);

}  // namespace dockherd::compose
