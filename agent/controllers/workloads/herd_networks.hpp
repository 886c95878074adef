// The herd-wide networks that jobs and clusters use.
#pragma once

#include "engine_api/herd/api_context.hpp"

namespace dockherd::agent {

/// Gives this host the network, and creates it if no host has it. Fails when it has another owner.
asio::awaitable<Result<void>> provide_network(engine_api::ApiContext& api, std::string name,
                                              std::string owner);

/// Whether every host says that it has no such network.
asio::awaitable<bool> is_unknown_network(engine_api::ApiContext& api, std::string name);

/// Creates a network from the body of POST /networks/create, if the caller may.
asio::awaitable<Result<void>> provide_network_for(engine_api::ApiContext& api,
                                                  trust::Principal caller, json body);

}  // namespace dockherd::agent
