// Volumes that have different contents on several hosts: finding them, and choosing one.
#pragma once

#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

/// GET /system/volume-conflicts: see volume_conflicts().
asio::awaitable<void> serve_volume_conflicts(ApiContext& context, ApiRequest& request);

/// POST /volumes/HOST/NAME/keep: that host's contents become the volume's, and those of the other
/// hosts are removed, with the superseded containers that mount them. A container of another host
/// that has superseded one of HOST is removed, and the old one gets its name and runs again. Any
/// other container that mounts the volume on another host makes it fail before anything is changed.
/// Answers {"Done": [sentence]}.
asio::awaitable<void> serve_keep_volume(ApiContext& context, ApiRequest& request);

}  // namespace dockherd::engine_api
