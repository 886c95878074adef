// Pulls and loads images onto every schedulable host.
#pragma once

#include <boost/asio/awaitable.hpp>
#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

/// Pulls by POST /images/create, and POST /images/load.
asio::awaitable<void> spread_image(ApiContext& context, ApiRequest& request);

}  // namespace dockherd::engine_api
