// Lines on the connection between the agent and its proxy.
#pragma once

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include "agent/proxy/proxy_messages.hpp"

namespace dockherd::agent {

using ProxySocket = asio::generic::stream_protocol::socket;

/// Empty when the connection has ended. The other side sends no second line before it has an
/// answer.
inline asio::awaitable<std::string> read_proxy_line(ProxySocket& socket) {
  std::string line;
  boost::system::error_code failure;
  co_await asio::async_read_until(socket, asio::dynamic_buffer(line, longest_proxy_message), '\n',
                                  asio::redirect_error(asio::use_awaitable, failure));
  if (failure) line.clear();
  co_return line;
}

/// A failure shows at the next read.
inline asio::awaitable<void> write_proxy_line(ProxySocket& socket, std::string line) {
  boost::system::error_code ignored;
  co_await asio::async_write(socket, asio::buffer(line),
                             asio::redirect_error(asio::use_awaitable, ignored));
}

}  // namespace dockherd::agent
