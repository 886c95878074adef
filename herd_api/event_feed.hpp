// GET /herd/events: what happens on all hosts, for people's tools and browsers.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "engine_api/events/event_listener.hpp"
#include "herd_api/feed_query.hpp"

namespace dockherd::herd_api {

namespace asio = boost::asio;

/// A stream of events that a reader can continue at any host where the last one ended.
class EventFeed {
 public:
  EventFeed(engine_api::ApiContext& context, engine_api::EventStreams& streams)
      : context_(context), streams_(streams) {}

  asio::awaitable<void> serve(http_api::Exchange& exchange);

 private:
  asio::awaitable<void> tell(http_api::Exchange& exchange, engine_api::EventListener& listener,
                             FeedForm form);

  engine_api::ApiContext& context_;
  engine_api::EventStreams& streams_;
};

}  // namespace dockherd::herd_api
