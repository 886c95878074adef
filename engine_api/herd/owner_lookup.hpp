// Asks this host's daemon, or all daemons of the herd, who owns a thing.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <set>
#include <string>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/owned_view.hpp"

namespace dockherd::engine_api {

/// The owner of this host's container with that id; empty: nobody. Fails when there is no such
/// container, or the daemon does not answer.
asio::awaitable<Result<std::string>> container_owner(ApiContext& context, std::string id);
/// The id of the container in which an exec of this host's daemon runs. Fails when there is none.
asio::awaitable<Result<std::string>> container_of_exec(ApiContext& context, std::string exec);
/// The owner of the network or volume at that path of this host's daemon; empty: nobody, or it is
/// not here.
asio::awaitable<std::string> thing_owner(ApiContext& context, std::string path);

/// The ids of all containers of the herd that are `owner`'s.
asio::awaitable<std::set<std::string>> ids_of(ApiContext& context, std::string owner);

}  // namespace dockherd::engine_api
