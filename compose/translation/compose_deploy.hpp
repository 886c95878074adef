// The keys of a Compose service that say how many containers run where, with which limits, and how
// they are restarted and updated. Pure.
#pragma once

#include "compose/translation/service_draft.hpp"

namespace dockherd::compose {

Result<void> draft_deploy(ServiceDraft& draft);

}  // namespace dockherd::compose
