#include "bus/client_handshake.hpp"

namespace dockherd::bus {

namespace {

/// A mailbox hangs up on any handshake that takes this long, whatever the client's key.
constexpr std::chrono::seconds refusal_arrives_within{2};
constexpr std::chrono::seconds client_handshake_timeout{4};

}  // namespace

ClientHandshake::ClientHandshake(asio::any_io_executor executor, zmq::context_t& context,
                                 zmq::socket_t& watched)
    : monitor_(std::move(executor), context, watched,
               ZMQ_EVENT_CONNECTED | ZMQ_EVENT_DISCONNECTED | failed_handshake_events) {}

ClientHandshake::State ClientHandshake::state() {
  const auto age = std::chrono::steady_clock::now() - began_;
  while (const auto event = monitor_.next()) {
    if (event->event == ZMQ_EVENT_CONNECTED) {
      state_ = State::in_progress;
    } else {
      state_ = age < refusal_arrives_within ? State::refused : State::timed_out;
    }
  }
  return age < client_handshake_timeout ? state_ : State::timed_out;
}

}  // namespace dockherd::bus
