// POST /images/prune for the herd: it spares the images that schedules and jobs will need.
#pragma once

#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

/// A daemon spares only the images of its containers. So each host that has such an image gets a
/// container of it, which never runs, for the time of the prune.
asio::awaitable<Merged> prune_images(ApiContext& context, ApiRequest& request, TimePoint deadline);

}  // namespace dockherd::engine_api
