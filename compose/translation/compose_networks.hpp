// The networks of a Compose project, and the keys of a service for its names and ports. Pure.
#pragma once

#include "compose/translation/service_draft.hpp"

namespace dockherd::compose {

/// The body of POST /networks/create.
json network_body(const ProjectNames& names, const std::string& key, const json& network);

Result<void> draft_networks(ServiceDraft& draft);

/// `inspection` is null if the network of that network_body() does not exist yet.
Result<void> check_network_is_as_asked(const json& inspection, const json& body);

}  // namespace dockherd::compose
