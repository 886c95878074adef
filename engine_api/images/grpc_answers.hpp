// Finds the ends of gRPC responses in the bytes that a server sends. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace dockherd::engine_api {

/// Reads the headers of HTTP/2 frames (RFC 9113, section 4.1) from bytes in any pieces,
/// and skips their payloads. A gRPC response ends with a HEADERS frame that ends its stream.
class GrpcAnswers {
 public:
  /// Whether a response ends in these bytes.
  bool feed(std::string_view bytes);

 private:
  static constexpr std::size_t head_bytes = 9;

  std::array<std::uint8_t, head_bytes> head_{};
  std::size_t read_ = 0;     // How much of the head has come.
  std::size_t payload_ = 0;  // Still to come of the frame.
};

}  // namespace dockherd::engine_api
