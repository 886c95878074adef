// GET /events: Docker's clients get the events of all hosts, and other agents get what this agent
// has kept of its own.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "engine_api/events/event_listener.hpp"

namespace dockherd::engine_api {

class EventCalls {
 public:
  EventCalls(ApiContext& context, EventRecorder& recorder)
      : context_(context), recorder_(recorder), streams_(context, recorder) {}

  asio::awaitable<void> serve(ApiRequest& request);

  /// For another agent that has sent kept_header: first the past events, then a mark, then new
  /// events.
  asio::awaitable<void> serve_kept(ApiRequest& request);

  EventStreams& streams() { return streams_; }

 private:
  asio::awaitable<bool> begin(ApiRequest& request, EventListener& listener);
  asio::awaitable<void> tell(ApiRequest& request, EventListener& listener);

  ApiContext& context_;
  EventRecorder& recorder_;
  EventStreams streams_;
};

}  // namespace dockherd::engine_api
