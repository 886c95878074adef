// The steps around connecting a container of this host to a network.
#pragma once

#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

/// Older versions of Compose attach further networks by a connect. See trust::check_use().
asio::awaitable<Result<void>> check_network_owner(ApiContext& context, std::string network,
                                                  std::string container);

/// In a herd-wide network the herd answers for the names of Compose's services. A daemon that knew
/// them would answer itself, with its own host's containers only.
asio::awaitable<void> take_service_alias(ApiContext& context, json& endpoint,
                                         std::string container);

/// If a stopped container is in a bridge network already, a daemon accepts a connect but ignores
/// its settings. In an overlay network they count. So this disconnects the container, and repeats
/// the connect with that `body`. Returns `answer` if there is no need.
asio::awaitable<HostAnswer> apply_ignored_aliases(ApiContext& context, std::string network,
                                                  json body, HostAnswer answer);

}  // namespace dockherd::engine_api
