// DNS messages on a TCP connection: each has its length before it (RFC 1035, 4.2.2).
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <string>

#include "base/clock.hpp"

namespace dockherd::agent {

inline constexpr std::size_t longest_dns_message = 65'535;

/// Empty when the connection ends first.
asio::awaitable<std::string> read_dns_message(asio::ip::tcp::socket& socket);
asio::awaitable<void> write_dns_message(asio::ip::tcp::socket& socket, std::string message);

}  // namespace dockherd::agent
