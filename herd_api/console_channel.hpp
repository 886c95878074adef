// A WebSocket with one client (RFC 6455) as messages. Knows nothing of containers.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "http_api/exchange.hpp"

namespace dockherd::herd_api {

namespace asio = boost::asio;

/// The name of the WebSocket subprotocol that clients may ask for.
inline constexpr std::string_view console_protocol = "dockherd";

/// Whether a request asks for a WebSocket.
bool asks_for_socket(const http_api::Exchange& exchange);

/// Hides Beast, whose headers take longer to compile than all else here. Beast does masks,
/// fragments, pongs and the answer to a close.
/// Owned by the coroutine that serves the client. One read, one write and one ping may be under way
/// at once.
class ConsoleChannel {
 public:
  struct Message {
    bool text = false;
    std::string bytes;
  };

  ConsoleChannel(asio::any_io_executor executor, std::shared_ptr<http::Connection> client);
  ~ConsoleChannel();
  ConsoleChannel(const ConsoleChannel&) = delete;
  ConsoleChannel& operator=(const ConsoleChannel&) = delete;

  /// Answers the request, whose connection has been taken over: 101, or what is wrong with its
  /// handshake.
  asio::awaitable<bool> accept(const http_api::Exchange& exchange);

  /// Nothing when the client has closed, is gone, or has broken the protocol. In that last case it
  /// has been sent a close code, such as 1009 for a message of more than 1 MiB.
  asio::awaitable<std::optional<Message>> read();
  /// False when the client is gone.
  asio::awaitable<bool> write(std::string_view bytes);
  asio::awaitable<bool> write_text(std::string_view text);
  asio::awaitable<bool> ping();
  /// Sends a normal close frame, and waits for the client's.
  asio::awaitable<void> close();
  /// Closes the connection without a close frame.
  void drop();
  /// Tells the client, without waiting, that the agent is stopping. Does nothing during a write.
  static void say_stopping(http::Connection& client);

 private:
  asio::awaitable<bool> send(std::string_view bytes, bool text);

  struct Socket;
  std::unique_ptr<Socket> socket_;
};

}  // namespace dockherd::herd_api
