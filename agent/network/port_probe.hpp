// Tries whether something listens on a TCP port.
#pragma once

#include <cstdint>
#include <string>

#include "base/clock.hpp"

namespace dockherd::agent {

enum class PortState { open, refused, unknown };

/// Connects, and closes the connection without sending anything. `address` is an IP address.
asio::awaitable<PortState> probe_port(Clock& clock, std::string address, std::uint16_t port,
                                      Duration timeout);

}  // namespace dockherd::agent
