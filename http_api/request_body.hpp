// The body of a request whose header has been read: as raw pieces for passing on, or decoded.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <memory>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "http/connection.hpp"
#include "http/pass_through.hpp"
#include "http/passing_body.hpp"
#include "http_api/body_budget.hpp"

namespace dockherd::http_api {

/// Reads one request's body from the client, bit by bit, and knows where it ends.
/// Shared by the session and by the coroutine that passes the body on. One reader at a time.
class RequestBody {
 public:
  using HeadParser = boost::beast::http::request_parser<boost::beast::http::empty_body>;

  /// `head`: complete, with nothing of its body. `room`: for a body that is read whole.
  RequestBody(std::shared_ptr<http::Connection> client, HeadParser&& head, BodyBudget& room);
  RequestBody(const RequestBody&) = delete;
  RequestBody& operator=(const RequestBody&) = delete;

  const boost::beast::http::request<http::PassingBody>& head() const { return parser_.get(); }

  /// All of it has been taken.
  bool complete() const { return parser_.is_done(); }
  /// The client has sent less than it announced, or invalid HTTP: no more can be read from it.
  bool broken() const { return static_cast<bool>(pass_.fault()); }

  /// Its chunks are not framed as ChunkFraming demands. Checks what has arrived, before arrived()
  /// returns any of it.
  bool malformed();

  /// What has arrived of the body, as it came (chunk lines included), without waiting; valid until
  /// drop(). Empty: nothing has, or the body is complete or broken.
  std::string_view arrived();
  /// A piece given by arrived() is in use.
  bool holds() const { return pass_.holds(); }
  /// The piece given by arrived() is not needed any more.
  void drop();
  /// Waits until there is more for arrived(). False when there will be no more.
  asio::awaitable<bool> wait_for_more();

  /// Reads the whole body into `whole`, without its framing. It must arrive within `timeout`. A
  /// client that waits for "100 Continue" gets it. Fails with body_limit, no_buffer_space when all
  /// bodies together are too large, bad_chunk, bad_chunk_extension, timed_out, partial_message, or
  /// what is wrong with the framing; the rest of the body cannot be read then.
  asio::awaitable<boost::system::error_code> read_whole(std::string& whole, std::size_t limit,
                                                        Duration timeout);

  /// The client waits for "100 Continue" before it sends anything.
  bool awaits_go_ahead() const;
  /// Sends "100 Continue" if the client waits for it and nothing has come yet. False: it is gone.
  asio::awaitable<bool> give_go_ahead(Duration timeout);

 private:
  std::shared_ptr<http::Connection> client_;
  boost::beast::http::request_parser<http::PassingBody> parser_;
  http::PassThrough pass_;
  BodyBudget::Share room_;  // Held until the answer, because the body is in use until then.
};

}  // namespace dockherd::http_api
