// Requests that arrive by the bus. One that says "local" is for this host's own daemon; any other
// is a client's action and is handled like one that came by HTTP.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "agent/api/action_routes.hpp"
#include "bus/event_bus.hpp"
#include "http_api/audit.hpp"

namespace dockherd::agent {

class BusHandlers {
 public:
  BusHandlers(Herd& herd, ActionRoutes& routes)
      : herd_(herd), routes_(routes), audit_(get_logger("audit"), herd.clock) {}

  asio::awaitable<bus::Reply> handle(bus::IncomingRequest request);

 private:
  asio::awaitable<ActionReply> handle_local(bus::IncomingRequest request);
  /// The answer of a host that is stopping: nothing was changed.
  ActionReply declined() const;
  /// A request that was sent without a timeout gets the one that the same action has by HTTP.
  TimePoint deadline_of(const bus::IncomingRequest& request, const Action& action) const;

  Herd& herd_;
  ActionRoutes& routes_;
  http_api::AuditLog audit_;  ///< For requests that come from no agent.
};

}  // namespace dockherd::agent
