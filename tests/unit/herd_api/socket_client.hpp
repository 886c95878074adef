// The client's side of a WebSocket, byte by byte (RFC 6455): also what no browser would send.
#pragma once

#include <string>
#include <string_view>

#include "tests/unit/http_api/loopback.hpp"

namespace dockherd::herd_api {

enum class Opcode : unsigned char {
  more = 0,
  text = 1,
  binary = 2,
  close = 8,
  ping = 9,
  pong = 10
};

/// A frame as clients send it, masked.
inline std::string socket_frame(Opcode opcode, std::string_view payload, bool last = true) {
  constexpr std::string_view mask = "\x11\x22\x33\x44";
  std::string frame;
  frame += static_cast<char>(static_cast<unsigned char>(opcode) | (last ? 0x80u : 0u));
  if (payload.size() < 126) {
    frame += static_cast<char>(0x80u | payload.size());
  } else {
    frame += '\xff';
    for (int shift = 56; shift >= 0; shift -= 8)
      frame += static_cast<char>(payload.size() >> shift);
  }
  frame += mask;
  for (std::size_t i = 0; i < payload.size(); ++i) {
    frame += static_cast<char>(payload[i] ^ mask[i % mask.size()]);
  }
  return frame;
}

struct SocketMessage {
  Opcode opcode = Opcode::close;
  std::string payload;
};

/// Purpose: blocks as the client that it has.
class SocketClient {
 public:
  SocketClient(http_api::Client client, std::string_view target, std::string_view headers = "")
      : client_(std::move(client)) {
    client_.send("GET " + std::string(target) +
                 " HTTP/1.1\r\nHost: a\r\nConnection: keep-alive, Upgrade\r\n"
                 "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                 "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n" +
                 std::string(headers) + "\r\n");
    answer = client_.response();
  }

  void send(Opcode opcode, std::string_view payload, bool last = true) {
    client_.send(socket_frame(opcode, payload, last));
  }

  /// The next frame; an empty close frame when the server has closed without one.
  SocketMessage next() {
    if (!fill(2)) return {};
    const auto second = static_cast<unsigned char>(held_[1]);
    std::size_t head = 2;
    std::size_t size = second & 0x7fu;
    if (size >= 126) {
      const std::size_t digits = size == 126 ? 2 : 8;
      if (!fill(head + digits)) return {};
      size = 0;
      for (std::size_t i = 0; i < digits; ++i) {
        size = size << 8 | static_cast<unsigned char>(held_[head + i]);
      }
      head += digits;
    }
    if (!fill(head + size)) return {};
    SocketMessage message{static_cast<Opcode>(held_[0] & 0x0f), held_.substr(head, size)};
    held_.erase(0, head + size);
    return message;
  }

  http_api::Client& client() { return client_; }

  std::string answer;  ///< To the handshake.

 private:
  bool fill(std::size_t size) {
    while (held_.size() < size) {
      const std::string more = client_.some();
      if (more.empty()) return false;
      held_ += more;
    }
    return true;
  }

  http_api::Client client_;
  std::string held_;
};

}  // namespace dockherd::herd_api
