// Runs before every call: checks whether the caller may make it at all, and for which things. What
// the calls have to check themselves is in ApiRequest::only_of.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

/// Checks a client's request. False when it was refused and answered with 400, 403 or 404.
asio::awaitable<bool> admit(ApiContext& context, ApiRequest& request);

/// The same for a request that another agent has passed on. Asks this host's daemon who owns the
/// thing that the call is about. Calls that check the owner themselves, as `ContainerCalls` does,
/// are let through.
asio::awaitable<bool> admit_here(ApiContext& context, ApiRequest& request);

/// Answers with 404 as if there were no such container.
asio::awaitable<void> answer_no_container(ApiContext& context, ApiRequest& request);

}  // namespace dockherd::engine_api
