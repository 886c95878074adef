// The keys of a Compose service that say what runs in its containers, and with which rights. Pure.
#pragma once

#include "compose/translation/service_draft.hpp"

namespace dockherd::compose {

Result<void> draft_container(ServiceDraft& draft);

/// Swarm mode's placeholders stay what they are. Any other braces are text.
std::string with_other_braces_escaped(const std::string& text);

}  // namespace dockherd::compose
