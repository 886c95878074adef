// Turns the create of a swarm's network, or of one with `--config-from`, into one that plain
// daemons accept.
#pragma once

#include "engine_api/herd/json_body.hpp"

namespace dockherd::engine_api {

asio::awaitable<Result<void>> adapt_for_daemons(ApiContext& context, JsonBody& create);

}  // namespace dockherd::engine_api
