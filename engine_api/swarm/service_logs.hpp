// The logs of a service's tasks, from all their hosts, as one stream. It begins with the logs that
// were kept of earlier tasks. A client that follows also gets those of tasks that start later.
#pragma once

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/swarm_port.hpp"

namespace dockherd::engine_api {

asio::awaitable<void> serve_service_logs(ApiContext& context, ApiRequest& request,
                                         SwarmRequest asked);

}  // namespace dockherd::engine_api
