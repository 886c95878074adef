// Finds the end of a message's body, whose bytes are passed on as they come. No sockets.
#pragma once

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>
#include <string_view>

#include "http/chunk_framing.hpp"

namespace dockherd::http {

/// Offers the bytes in a buffer that belong to a message, up to its end.
/// Beast's parser accepts a chunk's size line only when it is complete, and the end of a chunk only
/// with the next size line. A client does not have to wait for that: until a response is over,
/// every byte of it is offered at once. Of a request only parsed bytes are offered. Otherwise a
/// daemon might take something for a request that our parser would still refuse. Chunks of a
/// request are parsed only as far as ChunkFraming has checked them.
/// One message, one buffer.
class PassThrough {
 public:
  /// What has not been offered before; valid until drop(). Empty: nothing, or the message is over
  /// or broken.
  template <bool is_request>
  std::string_view offer(boost::beast::flat_buffer& buffer,
                         boost::beast::http::basic_parser<is_request>& parser) {
    parse(buffer, parser);
    const bool parsed_only = is_request || parser.is_done() || fault_;
    offered_ = std::max(passed_, parsed_only ? parsed_ : buffer.size());
    const auto* bytes = static_cast<const char*>(buffer.data().data());
    return {bytes + passed_, offered_ - passed_};
  }

  /// Checks the chunks of a request that have arrived, without taking any: see malformed().
  template <bool is_request>
  void check(boost::beast::flat_buffer& buffer,
             const boost::beast::http::basic_parser<is_request>& parser) {
    if (fault_ || !has_checked_chunks(parser) || checked_ >= buffer.size()) return;
    const auto* bytes = static_cast<const char*>(buffer.data().data());
    checked_ += framing_.take({bytes + checked_, buffer.size() - checked_});
    fault_ = framing_.fault();
  }

  /// What was offered has been passed on.
  void drop(boost::beast::flat_buffer& buffer) {
    // Not for 0 bytes: that would move a buffer that somebody reads into.
    if (parsed_ > 0) buffer.consume(parsed_);
    passed_ = offered_ > parsed_ ? offered_ - parsed_ : 0;
    checked_ -= std::min(checked_, parsed_);
    parsed_ = offered_ = 0;
  }

  /// Something is on offer: the buffer must stay as it is.
  bool holds() const { return offered_ > passed_; }

  /// What is wrong with the message; header_limit when a chunk's line is too long.
  const boost::system::error_code& fault() const { return fault_; }
  /// The chunks of a request are not framed as ChunkFraming demands.
  bool malformed() const { return static_cast<bool>(framing_.fault()); }
  void set_fault(boost::system::error_code fault) { fault_ = fault; }

 private:
  /// The limit for a chunk's size line with its extensions, and for the trailer, of a response.
  static constexpr std::size_t longest_line = 16u << 10;
  /// "0\r\n\r\n". Once Beast's parser has asked for the rest of a last chunk, it expects at least
  /// this many bytes when it is called again.
  static constexpr std::size_t shortest_last_chunk = 5;

  /// Only requests are checked: a client gets a response as the daemon has framed it.
  template <bool is_request>
  static bool has_checked_chunks(const boost::beast::http::basic_parser<is_request>& parser) {
    return is_request && parser.chunked() && !parser.is_done();
  }

  template <bool is_request>
  void parse(boost::beast::flat_buffer& buffer,
             boost::beast::http::basic_parser<is_request>& parser) {
    check(buffer, parser);
    const std::size_t end = has_checked_chunks(parser) ? checked_ : buffer.size();
    while (!fault_ && !parser.is_done() && parsed_ < end) {
      const boost::asio::const_buffer rest =
          boost::asio::buffer(buffer.data() + parsed_, end - parsed_);
      if (waits_ && parser.chunked() && rest.size() < shortest_last_chunk &&
          *static_cast<const char*>(rest.data()) == '0') {
        return;
      }
      const std::size_t used = parser.put(rest, fault_);
      parsed_ += used;
      waits_ = fault_ == boost::beast::http::error::need_more;
      if (fault_ == boost::beast::http::error::need_more) {
        fault_ = {};
        if (end - parsed_ > longest_line) fault_ = boost::beast::http::error::header_limit;
        return;
      }
      if (used == 0) return;
    }
  }

  // All are counted from the buffer's beginning.
  std::size_t parsed_ = 0;
  std::size_t passed_ = 0;   // Offered before, but not yet parsed.
  std::size_t offered_ = 0;  // The end of what is on offer.
  std::size_t checked_ = 0;  // How much of a request in chunks was checked.
  ChunkFraming framing_;
  bool waits_ = false;  // What follows parsed_ was too little for the parser.
  boost::system::error_code fault_;
};

}  // namespace dockherd::http
