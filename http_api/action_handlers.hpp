// Gives JSON actions to the cluster. No sockets.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "base/log.hpp"
#include "http_api/action_api.hpp"

namespace dockherd::http_api {

/// Always gives a reply: a failure inside the cluster is logged and answered with 500. Only
/// cancellation is thrown.
asio::awaitable<ActionReply> run_action(ActionApi& cluster, std::string body, Caller caller,
                                        Logger log);

}  // namespace dockherd::http_api
