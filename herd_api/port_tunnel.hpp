// GET /herd/port: connects a client to a TCP port of a container on any host.
#pragma once

#include "engine_api/herd/api_context.hpp"

namespace dockherd::herd_api {

/// The caller needs the same rights as for `docker exec` in that container.
asio::awaitable<void> serve_port_tunnel(engine_api::ApiContext& context,
                                        http_api::Exchange& exchange);

}  // namespace dockherd::herd_api
