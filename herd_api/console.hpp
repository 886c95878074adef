// GET /herd/exec: a console in a container of any host, for browsers and tools.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "engine_api/herd/api_context.hpp"
#include "herd_api/console_query.hpp"

namespace dockherd::herd_api {

namespace asio = boost::asio;

/// Checks whether the caller may have a console, and connects their WebSocket to an exec
/// at the container's host.
class ConsoleCalls {
 public:
  explicit ConsoleCalls(engine_api::ApiContext& context) : context_(context) {}

  asio::awaitable<void> serve(http_api::Exchange& exchange);

 private:
  asio::awaitable<void> open(http_api::Exchange& exchange, ConsoleQuery wanted,
                             std::string only_of);

  engine_api::ApiContext& context_;
};

}  // namespace dockherd::herd_api
