// Adapts a Connection, plain or with TLS, to what Beast's layered streams expect below them.
#pragma once

#include <array>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/beast/core/bind_handler.hpp>
#include <boost/beast/core/role.hpp>
#include <exception>
#include <memory>
#include <utility>

#include "http/connection.hpp"

namespace dockherd::http {

/// An AsyncStream of a client's connection. Each read and write is a coroutine of its own,
/// which ends with its handler; one of each may be under way.
/// A write waits for as long as the other side is there.
class ConnectionStream {
 public:
  using executor_type = asio::any_io_executor;

  ConnectionStream(asio::any_io_executor executor, std::shared_ptr<Connection> connection)
      : executor_(std::move(executor)), connection_(std::move(connection)) {}

  executor_type get_executor() const noexcept { return executor_; }
  const std::shared_ptr<Connection>& connection() const { return connection_; }

  template <typename Buffers, typename Token>
  auto async_read_some(const Buffers& buffers, Token&& token) {
    return start(read(connection_, first_of<asio::mutable_buffer>(buffers)[0]),
                 std::forward<Token>(token));
  }

  template <typename Buffers, typename Token>
  auto async_write_some(const Buffers& buffers, Token&& token) {
    return start(write(connection_, first_of<asio::const_buffer>(buffers)),
                 std::forward<Token>(token));
  }

 private:
  using Moved = std::pair<boost::system::error_code, std::size_t>;

  /// The first two that are not empty: the head of a frame and what is in it leave in one packet.
  template <typename Buffer, typename Buffers>
  static std::array<Buffer, 2> first_of(const Buffers& buffers) {
    std::array<Buffer, 2> found;
    std::size_t count = 0;
    const auto end = asio::buffer_sequence_end(buffers);
    for (auto it = asio::buffer_sequence_begin(buffers); it != end && count < found.size(); ++it) {
      const Buffer buffer(*it);
      if (buffer.size() > 0) found[count++] = buffer;
    }
    return found;
  }

  static asio::awaitable<Moved> read(std::shared_ptr<Connection> connection,
                                     asio::mutable_buffer into);
  static asio::awaitable<Moved> write(std::shared_ptr<Connection> connection,
                                      std::array<asio::const_buffer, 2> bytes);

  template <typename Token>
  auto start(asio::awaitable<Moved> task, Token&& token) {
    return asio::async_initiate<Token, void(boost::system::error_code, std::size_t)>(
        [](auto handler, asio::any_io_executor executor, asio::awaitable<Moved> moving) {
          const auto slot = asio::get_associated_cancellation_slot(handler);
          asio::co_spawn(executor, std::move(moving),
                         asio::bind_cancellation_slot(
                             slot, [handler = std::move(handler)](std::exception_ptr thrown,
                                                                  Moved moved) mutable {
                               if (thrown) moved = {asio::error::operation_aborted, 0};
                               std::move(handler)(moved.first, moved.second);
                             }));
        },
        token, executor_, std::move(task));
  }

  asio::any_io_executor executor_;
  std::shared_ptr<Connection> connection_;
};

/// Beast calls these at the end of a WebSocket. The session that has the connection closes it.
template <typename Handler>
void async_teardown(boost::beast::role_type /*role*/, ConnectionStream& stream, Handler&& handler) {
  stream.connection()->shut_send();
  asio::post(stream.get_executor(), boost::beast::bind_front_handler(std::forward<Handler>(handler),
                                                                     boost::system::error_code()));
}
inline void beast_close_socket(ConnectionStream& stream) {
  stream.connection()->close();
}

}  // namespace dockherd::http
