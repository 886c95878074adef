// Looks up many images, networks and volumes at once, so that a deploy needs few round trips.
#pragma once

#include <set>

#include "engine_api/herd/api_context.hpp"

namespace dockherd::agent {

/// The layers and settings of the image that the name means in the herd. Null if no host has it.
asio::awaitable<json> look_up_image(engine_api::ApiContext& api, std::string name);

/// `names` has lists of "images" and "networks". The answer has their inspections by name, without
/// those that do not exist for the caller.
asio::awaitable<Result<json>> look_up_objects(engine_api::ApiContext& api, trust::Principal caller,
                                              json names);

/// The names of the volumes that the caller may see.
asio::awaitable<std::set<std::string>> look_up_volumes(engine_api::ApiContext& api,
                                                       trust::Principal caller);

}  // namespace dockherd::agent
