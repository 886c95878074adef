// Warns of this host's containers that do not listen at the port of their HTTP routes.
#pragma once

#include "agent/ingress/ingress_service.hpp"

namespace dockherd::agent {

/// Runs until it is cancelled. An open port is tried again every minute.
asio::awaitable<void> watch_route_ports(Herd& herd, const IngressService& ingress,
                                        IngressRelay& relay);

}  // namespace dockherd::agent
