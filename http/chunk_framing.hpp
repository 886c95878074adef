// Checks that a request's body in chunks is framed so that it can be passed on. Pure.
#pragma once

#include <boost/system/error_code.hpp>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace dockherd::http {

/// Checks every byte of such a body before any of it goes to a daemon or another agent.
/// The body is passed on as it came, so the receiver must find its end where we do. Programs
/// disagree about what a chunk's size line may hold: Beast's parser allows LF in a quoted
/// extension, where older servers in Go end the line and take the rest for chunks and requests of
/// their own. So a size line must be hexadecimal digits and CRLF and nothing more, and no trailer
/// is allowed.
/// One message.
class ChunkFraming {
 public:
  /// Takes the next bytes. Returns how many of them belong to the body: all, unless the body ends
  /// or breaks there. The byte that breaks it does not count.
  std::size_t take(std::string_view bytes);

  /// The last chunk's empty line has been taken.
  bool done() const { return at_ == At::end; }
  /// bad_chunk_extension when a size is followed by anything but its line's end, else bad_chunk.
  const boost::system::error_code& fault() const { return fault_; }

 private:
  enum class At { size, size_lf, data, data_cr, data_lf, last_cr, last_lf, end };

  void take_of_size(char byte);
  void expect(char byte, char expected, At next);

  At at_ = At::size;
  std::uint64_t left_ = 0;  // Bytes of the chunk's data still to come.
  int digits_ = 0;          // Digits of its size read so far.
  boost::system::error_code fault_;
};

}  // namespace dockherd::http
