// The progress of one outgoing connection's handshake.
//
// With a key, it takes more than four round trips, and CPU time at both ends. Redialling while it
// is in progress would never get through a slow link, and would make a busy host busier.
#pragma once

#include <chrono>

#include "bus/socket_monitor.hpp"

namespace dockherd::bus {

/// Its owner calls close() before it closes the watched socket.
class ClientHandshake {
 public:
  enum class State { not_connected, in_progress, refused, timed_out };

  ClientHandshake(asio::any_io_executor executor, zmq::context_t& context, zmq::socket_t& watched);

  /// Success is not among the states, because the socket shows it by becoming writable.
  State state();
  void close(zmq::socket_t& watched) { monitor_.close(watched); }

 private:
  SocketMonitor monitor_;
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  State state_ = State::not_connected;
};

}  // namespace dockherd::bus
