// Answers dockherd's own paths, and passes all others on to Docker's API.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "herd_api/console.hpp"
#include "herd_api/event_feed.hpp"
#include "herd_api/herd_api_context.hpp"
#include "herd_api/metrics_calls.hpp"
#include "http_api/docker_api.hpp"

namespace dockherd::herd_api {

/// Finds the path in herd_routes, and passes the request to the object that answers it.
/// Lifecycle: outlives the server.
class HerdService final : public http_api::DockerApi {
 public:
  explicit HerdService(HerdApiContext context)
      : context_(context),
        metrics_(context_),
        events_(context.api, context.events),
        consoles_(context.api) {}

  asio::awaitable<void> serve(http_api::Exchange& exchange) override;

 private:
  asio::awaitable<void> say_ready(http_api::Exchange& exchange);

  HerdApiContext context_;
  MetricsCalls metrics_;
  EventFeed events_;
  ConsoleCalls consoles_;
  std::string openapi_;  // Empty until somebody asks for it.
};

}  // namespace dockherd::herd_api
