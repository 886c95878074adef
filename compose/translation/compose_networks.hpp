// The networks of a Compose project, and the keys of a service for its names and ports. Pure.
#pragma once

#include "compose/translation/service_draft.hpp"

namespace dockherd::compose {

/// The body of POST /networks/create.
json network_body(const ProjectNames& names, const std::string& key, const json& network);

Result<void> draft_networks(ServiceDraft& draft);

}  // namespace dockherd::compose
