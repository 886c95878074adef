// POST /containers/prune while the herd needs stopped containers: those of a move, and superseded
// ones with volumes, which have the data from before they were rescheduled.
#pragma once

#include <optional>

#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

/// See prune_carefully(). Does nothing, and returns nothing, when no host has such a container.
asio::awaitable<std::optional<Merged>> prune_containers_carefully(ApiContext& context,
                                                                  ApiRequest& request,
                                                                  TimePoint deadline);

}  // namespace dockherd::engine_api
