// Swarm mode's calls: /swarm, /nodes, /services, /tasks, /secrets and /configs.
#pragma once

#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

asio::awaitable<void> serve_swarm(ApiContext& context, ApiRequest& request);

}  // namespace dockherd::engine_api
