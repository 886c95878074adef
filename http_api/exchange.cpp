#include "http_api/exchange.hpp"

#include <boost/beast/http/error.hpp>
#include <boost/beast/http/status.hpp>
#include <charconv>

#include "http/upstream_call.hpp"
#include "http_api/responses.hpp"

namespace dockherd::http_api {

namespace beast_http = boost::beast::http;

namespace {

std::string_view reason_of(int status) {
  const auto reason =
      beast_http::obsolete_reason(beast_http::int_to_status(static_cast<unsigned>(status)));
  return {reason.data(), reason.size()};
}

bool has_no_body(int status) {
  return status == 204 || status == 304;
}

/// "1a\r\n": how a chunk begins (RFC 9112, 7.1).
std::string chunk_line(std::size_t size) {
  char digits[16];
  const auto end = std::to_chars(digits, digits + sizeof digits, size, 16).ptr;
  return std::string(digits, end) + "\r\n";
}

}  // namespace

Exchange::Exchange(ExchangeContext& context, std::shared_ptr<http::Connection> client,
                   std::shared_ptr<RequestBody> body, Caller caller)
    : context_(context),
      client_(std::move(client)),
      body_(std::move(body)),
      caller_(std::move(caller)),
      watch_(client_, context_.side_tasks),
      upload_(client_, context_.side_tasks) {}

std::string_view Exchange::method() const {
  const auto text = body_->head().method_string();
  return {text.data(), text.size()};
}

std::string_view Exchange::target() const {
  const auto text = body_->head().target();
  return {text.data(), text.size()};
}

std::string_view Exchange::header(std::string_view name) const {
  const auto text = body_->head()[boost::beast::string_view(name.data(), name.size())];
  return {text.data(), text.size()};
}

asio::awaitable<Result<std::string>> Exchange::read_body(std::size_t limit) {
  std::string whole;
  const auto fault = co_await body_->read_whole(whole, limit, context_.settings.body_timeout);
  if (!fault) co_return whole;
  if (fault == beast_http::error::body_limit) {
    co_return Error(errc::too_large,
                    "the request body is over the limit of " + std::to_string(limit) + " bytes");
  }
  if (fault == asio::error::no_buffer_space) co_return no_room_for_body();
  co_return Error(errc::bad_request, "the request body is incomplete: " + fault.message());
}

/// Drops what has arrived of the body and nobody wanted; false when more is to come.
bool Exchange::finish_request() {
  if (upload_.active()) return false;
  body_->arrived();
  body_->drop();
  return body_->complete();
}

/// Decides whether the connection stays open, and returns what the client is told of it.
http::ConnectionHeader Exchange::persistence(bool has_end) {
  const bool whole = finish_request();
  must_linger_ = !whole;
  const auto& request = body_->head();
  may_continue_ = whole && has_end && request.keep_alive() && !stopping_;
  if (!may_continue_) return http::ConnectionHeader::close;
  return request.version() >= 11 ? http::ConnectionHeader::none
                                 : http::ConnectionHeader::keep_alive;
}

std::string Exchange::own_head(int status, const http::HeaderList& headers,
                               std::string_view framing) {
  std::string head;
  http::HeaderList all = headers;
  all.emplace_back("Server", context_.settings.product);
  all.emplace_back("Date", std::string(context_.date.now()));
  if (status == 503) all.emplace_back(retry_after, retry_soon);
  const bool has_end = !framing.empty() || has_no_body(status);
  const http::ConnectionHeader connection = persistence(has_end);
  http::render_passed(head, static_cast<unsigned>(status), reason_of(status), all, connection);
  if (!framing.empty()) head.insert(head.size() - 2, std::string(framing));
  return head;
}

void Exchange::begin_answer(int status) {
  answered_ = true;
  if (on_answer_) std::exchange(on_answer_, nullptr)(status);
}

asio::awaitable<void> Exchange::respond(int status, http::HeaderList headers,
                                        std::string_view body) {
  // A malformed upload has been cut off: that is the client's fault, not the upstream's.
  ActionReply refusal(400, "");
  if (status >= 500 && body_->malformed()) {
    refusal = malformed_body_reply();
    status = refusal.status;
    headers.clear();
    headers.emplace_back("Content-Type", std::string(json_type));
    body = refusal.body;
  }
  begin_answer(status);
  const std::string framing =
      has_no_body(status) ? "" : "Content-Length: " + std::to_string(body.size()) + "\r\n";
  const std::string head = own_head(status, headers, framing);
  const bool with_body = method() != "HEAD" && !has_no_body(status);
  const bool sent = co_await client_->write(head, with_body ? body : std::string_view(),
                                            context_.settings.write_timeout);
  if (!sent) may_continue_ = must_linger_ = false;
}

asio::awaitable<bool> Exchange::begin(int status, http::HeaderList headers) {
  begin_answer(status);
  chunked_ = version() >= 11;
  const std::string head =
      own_head(status, headers, chunked_ ? "Transfer-Encoding: chunked\r\n" : "");
  const bool sent = co_await client_->write(head, "");
  co_return sent;
}

asio::awaitable<bool> Exchange::write(std::string_view piece) {
  if (piece.empty()) co_return !watch_.gone();
  if (!chunked_) co_return co_await client_->write(piece, "");
  std::string chunk = chunk_line(piece.size());
  chunk += piece;
  chunk += "\r\n";
  co_return co_await client_->write(chunk, "");
}

asio::awaitable<bool> Exchange::end() {
  // The request's body may have been read since the head was sent.
  if (must_linger_ && finish_request()) must_linger_ = false;
  if (!chunked_) co_return true;
  const bool sent = co_await client_->write("0\r\n\r\n", "");
  if (!sent) may_continue_ = must_linger_ = false;
  co_return sent;
}

asio::awaitable<std::shared_ptr<http::Connection>> Exchange::take_over(int status) {
  begin_answer(status);
  hijacked_ = true;
  must_linger_ = true;
  co_await stop_watching();
  co_return client_;
}

void Exchange::break_off() {
  may_continue_ = must_linger_ = false;
  client_->close();
}

// --- is the client still there? ------------------------------------------------------------------

void Exchange::look_after_client(TimePoint now) {
  watch_client();
  const http::Connection::FarEnd far_end = client_->far_end();
  const bool broken = far_end == http::Connection::FarEnd::broken;
  const bool leaves = broken || watch_.gone() || far_end == http::Connection::FarEnd::ended;
  if (!leaves || (hijacked_ && !broken)) {
    still_since_.reset();
    return;
  }
  if (!hijacked_) watch_.tell();
  // A client that has no room for what it is sent is still there: a closed one would have reset.
  const bool reads = client_->writing() && !broken;
  const std::uint64_t moved = bytes_moved();
  if (!still_since_ || reads || moved != moved_) still_since_ = now;
  moved_ = moved;
  const bool useless = broken && (hijacked_ || upload_.active());
  if (useless || now - *still_since_ >= context_.settings.gone_grace) client_went();
}

/// Closes the upstreams of a client that is gone. May be called again.
void Exchange::client_went() {
  watch_.set_gone();
  watch_.tell();
  for (const auto& upstream : upload_.upstreams()) upstream->close();
  if (relayed_ && relayed_->connected()) relayed_->connection()->close();
}

/// A sum of counters: it changes when anything has moved.
std::uint64_t Exchange::bytes_moved() const {
  std::uint64_t moved = client_->moved();
  for (const auto& upstream : upload_.upstreams()) moved += upstream->moved();
  if (relayed_ && relayed_->connected()) moved += relayed_->connection()->moved();
  return moved;
}

/// Watches the client's connection, unless others read from it.
void Exchange::watch_client() {
  if (upload_.active() || hijacked_ || !body_->complete() || body_->holds()) return;
  watch_.begin();
}

}  // namespace dockherd::http_api
