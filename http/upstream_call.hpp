// One request to an upstream and its response: the head first, then the body, raw or decoded.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/beast/http/parser.hpp>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "http/message_head.hpp"
#include "http/pass_through.hpp"
#include "http/passing_body.hpp"
#include "http/upstream_pool.hpp"

namespace dockherd::http {

/// A response that has been read whole.
struct WholeResponse {
  int status = 0;
  HeaderList headers;  ///< Without those for one connection, Content-Length and Transfer-Encoding.
  std::string body;    ///< Without framing.

  bool ok() const { return status >= 200 && status < 400; }
};

/// Carries one exchange over one connection of the pool.
/// Lifecycle: make, send(), read_head() or read_final_head(), then one of read_raw() and
/// read_whole(). The connection is given back when all has been read, else closed.
class UpstreamCall {
 public:
  UpstreamCall(UpstreamPool& pool, std::string address);
  UpstreamCall(const UpstreamCall&) = delete;
  UpstreamCall& operator=(const UpstreamCall&) = delete;

  /// Sends the head and what there is of the body. Reuses an idle connection if there is one: to
  /// other agents for any request, because a new one for each would use up the ports; to a daemon
  /// only for requests that change nothing (GET, HEAD). If a reused connection proves closed, a GET
  /// or HEAD is sent again on a new one. A request that may change something is sent once. Fails
  /// with not_sent, or with peer_lost when the request may have arrived.
  asio::awaitable<Result<void>> send(RequestHead head, std::string_view body, TimePoint deadline);

  /// The next response head, interim ones (100) included. Fails with timeout or peer_lost: what
  /// was asked may have been done. TimePoint::max() waits for as long as the connection lives.
  asio::awaitable<Result<void>> read_head(TimePoint deadline);
  /// The same, past all interim ones.
  asio::awaitable<Result<void>> read_final_head(TimePoint deadline);
  const boost::beast::http::response<PassingBody>& head() const { return parser_->get(); }
  /// After an interim head (100) the next one is to be read.
  bool is_interim() const { return head().result_int() < 200 && head().result_int() != 101; }
  /// The upstream leaves HTTP: 101, or a body that only the connection's end ends.
  bool ends_with_connection() const;

  /// What has arrived of the body, as it came, without waiting. Valid until the next call.
  std::string_view arrived() { return take(); }
  /// The next piece of the body as it comes, chunk lines included; empty at its end, or when it
  /// broke off (see complete()). Valid until the next call.
  asio::awaitable<std::string_view> read_raw();
  bool complete() const;

  /// The rest of the response, decoded. Fails with too_large, timeout or peer_lost.
  asio::awaitable<Result<WholeResponse>> read_whole(std::size_t limit, TimePoint deadline);
  /// For reading a body piece by piece, decoded: what read_raw() returns is also appended to
  /// `decoded`.
  void decode_into(std::string* decoded, std::size_t limit);

  /// For what is not HTTP any more, and for passing on a body.
  const std::shared_ptr<Connection>& connection() const { return lease_->shared(); }
  bool connected() const { return lease_ != nullptr; }
  /// See Lease::outlive_loss().
  void outlive_loss() { lease_->outlive_loss(); }
  /// Closes the connection, so that it is not used again.
  void give_up() { lease_.reset(); }

 private:
  bool parse_head();
  std::string_view take();
  Error broke_off() const;

  UpstreamPool& pool_;
  std::string address_;
  std::unique_ptr<UpstreamPool::Lease> lease_;
  std::optional<boost::beast::http::response_parser<PassingBody>> parser_;
  std::string sent_head_;  // Kept to be sent again when a used connection proves closed.
  PassThrough pass_;
  bool repeatable_ = false;
  bool bodyless_ = false;  // The answer to HEAD.
  bool broken_ = false;
  bool heard_ = false;  // Any byte of the response has come.
  bool timed_out_ = false;
  std::size_t head_bytes_ = 0;  // That the parser has taken, until the head is complete.
  bool too_large_ = false;
};

}  // namespace dockherd::http
