// One request whose body has not been read yet, and the ways to answer it: whole, piece by piece,
// or by passing it on to an upstream.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/task_group.hpp"
#include "http/http_date.hpp"
#include "http/message_head.hpp"
#include "http/upstream_pool.hpp"
#include "http_api/caller.hpp"
#include "http_api/client_watch.hpp"
#include "http_api/request_body.hpp"
#include "http_api/request_meter.hpp"
#include "http_api/server_settings.hpp"
#include "http_api/upload.hpp"

namespace dockherd::http {
class UpstreamCall;
}

namespace dockherd::http_api {

/// What the exchanges of one server share. Outlives them.
struct ExchangeContext {
  Clock& clock;
  const ServerSettings& settings;
  http::HttpDate& date;
  http::UpstreamPool& upstreams;
  TaskGroup& side_tasks;  ///< Copying of request bodies, watching of clients.
};

/// How a request is passed on.
struct RelayOrder {
  RelayOrder(std::string upstream, http::RequestHead request)
      : address(std::move(upstream)), head(std::move(request)) {}

  std::string address;     ///< As UpstreamPool takes it.
  http::RequestHead head;  ///< Its headers are sent as they are.
  /// When to give up an upstream that has not answered; max: never, as long as both sides live.
  TimePoint deadline = TimePoint::max();
  /// After the response's head the connection may leave HTTP, and both sides send what they like,
  /// if the upstream answers with 101 or a body without an end.
  bool may_be_hijacked = false;
  /// Such a connection is reset when the upstream's output is cut, or this process dies. The client
  /// would take a plain close for the end of the output.
  bool resets_when_cut = false;
  /// Is sent before the upstream's output, and again when all of it has come.
  std::string_view end_mark;
  /// Called with the status when the response's head has arrived, before it goes on.
  std::function<void(unsigned status)> on_status;
  /// Awaited after that, for what the answer's receiver may count on.
  std::function<asio::awaitable<void>(unsigned status)> before_answer;
  /// Awaited with each piece that the upstream sends after the connection has left HTTP, before the
  /// piece goes on to the client.
  std::function<asio::awaitable<void>(std::string_view piece)> before_passing;
  /// When set, the response is read whole, and this returns its new body.
  std::function<std::string(unsigned status, std::string body)> reword;
};

/// What a handler of a request works with.
/// Owner: the session, for as long as the request is being answered.
class Exchange {
 public:
  Exchange(ExchangeContext& context, std::shared_ptr<http::Connection> client,
           std::shared_ptr<RequestBody> body, Caller caller);
  Exchange(const Exchange&) = delete;
  Exchange& operator=(const Exchange&) = delete;

  std::string_view method() const;
  std::string_view target() const;
  /// The value of a header, or nothing.
  std::string_view header(std::string_view name) const;
  const boost::beast::http::fields& headers() const { return body_->head(); }
  unsigned version() const { return body_->head().version(); }
  /// Who sent it.
  const Caller& caller() const { return caller_; }
  /// For a request that has been checked against the limits of its token.
  void grant_role(trust::Role role) { caller_.principal.role = role; }

  /// What the request is about, for the record of what was done.
  struct Subject {
    std::string container;  ///< An id or a name.
    std::string node;       ///< Its host.
    std::string name;       ///< Of another kind of object, if the path does not have it.
  };
  void set_subject(std::string container, std::string node) {
    subject_.container = std::move(container);
    subject_.node = std::move(node);
  }
  void set_object_name(std::string name) { subject_.name = std::move(name); }
  const Subject& subject() const { return subject_; }
  /// The kind that the request is counted as, unless an agent has passed it on.
  void set_kind(RequestKind kind) { kind_ = kind; }
  RequestKind kind() const { return kind_; }
  /// Called once with the status, as soon as an answer begins.
  void on_answer(std::function<void(int status)> told) { on_answer_ = std::move(told); }

  /// The whole body. Fails with too_large or bad_request.
  asio::awaitable<Result<std::string>> read_body(std::size_t limit);
  /// A whole answer. `body` must live until this returns. After HEAD only the head is sent.
  asio::awaitable<void> respond(int status, http::HeaderList headers, std::string_view body);

  /// An answer of unknown length: begin(), write() as often as needed, end(). False: the client is
  /// gone.
  asio::awaitable<bool> begin(int status, http::HeaderList headers);
  asio::awaitable<bool> write(std::string_view piece);
  asio::awaitable<bool> end();
  /// Instead of end(): lets the client see that the answer is not whole.
  void break_off();

  /// Passes the request on and the response back. Fails only before anything has been sent to the
  /// client; what breaks later breaks the client's connection.
  asio::awaitable<Result<void>> relay(RelayOrder order);

  /// Passes the request's body on to `upstreams`, as it came (chunk lines included), while the
  /// request is answered. The slowest upstream sets the pace. One that is gone is dropped. If there
  /// are several, so is one that takes nothing for the settings' write_timeout. If the client goes
  /// away in the middle, all are closed. Followed by end_upload().
  void begin_upload(std::vector<std::shared_ptr<http::Connection>> upstreams);
  /// Call this when the response is over. Nobody will read the rest of an upload, so it ends, and
  /// its connections are closed.
  asio::awaitable<void> end_upload();
  /// Tells a client that waits for it ("Expect: 100-continue") to send its body.
  asio::awaitable<void> give_go_ahead();

  /// `told` is called from the event loop when the client is found to be gone while it is answered,
  /// and again by each sweep, so that upstreams that are connected only later learn of it, too.
  void on_client_gone(std::function<void()> told) { watch_.on_gone(std::move(told)); }
  bool client_is_gone() const { return watch_.gone(); }

  /// Leaves HTTP. The connection, with what has come on it, belongs to the caller until the caller
  /// returns. `status` is what the request is answered with.
  asio::awaitable<std::shared_ptr<http::Connection>> take_over(int status);

  /// Nothing has been sent to the client yet.
  bool unanswered() const { return !answered_; }
  /// After the answer: the connection may carry another request.
  bool may_continue() const { return may_continue_ && !stopping_ && !watch_.gone(); }
  /// After the answer: what the client still sends is to be read and dropped before it is closed.
  bool must_linger() const { return must_linger_ && !watch_.gone(); }

  /// Called by the server's sweep: looks whether the client is still there. That costs system
  /// calls, so short calls end without it. If the client is gone, its request ends:
  /// - A client that sends no more may still read, or not: that cannot be known. It still gets what
  ///   its upstreams send. They are closed when nothing has moved for the settings' gone_grace,
  ///   unless the client is only slow to read.
  /// - A connection that has been taken over may be half closed for as long as it likes: that is
  ///   the end of the program's input.
  /// - If the connection is broken, its upstreams are closed at once if it was taken over or an
  ///   upload is under way.
  void look_after_client(TimePoint now);
  /// Await this before others read the connection.
  asio::awaitable<void> stop_watching() { return watch_.stop(); }
  void begin_stop() {
    stopping_ = true;
    if (on_stop_) on_stop_();
  }
  /// `told` is called once, when the agent begins to stop, because it does not wait long for an
  /// answer without an end. After that, look at stopping().
  void on_stop(std::function<void()> told) { on_stop_ = std::move(told); }
  bool stopping() const { return stopping_; }

 private:
  void watch_client();
  void client_went();
  std::uint64_t bytes_moved() const;
  asio::awaitable<Result<void>> begin_relay(http::UpstreamCall& call, RelayOrder& order);
  asio::awaitable<Result<void>> await_head(http::UpstreamCall& call, const RelayOrder& order);
  asio::awaitable<Result<void>> relay_reworded(http::UpstreamCall& call, const RelayOrder& order);
  asio::awaitable<void> relay_body(http::UpstreamCall& call);
  asio::awaitable<void> relay_hijacked(http::UpstreamCall& call, const RelayOrder& order);
  void begin_answer(int status);
  http::ConnectionHeader persistence(bool has_end);
  std::string own_head(int status, const http::HeaderList& headers, std::string_view framing);
  bool finish_request();

  ExchangeContext& context_;
  std::shared_ptr<http::Connection> client_;
  std::shared_ptr<RequestBody> body_;
  Caller caller_;
  Subject subject_;
  RequestKind kind_ = RequestKind::docker;
  std::function<void(int status)> on_answer_;
  std::function<void()> on_stop_;
  ClientWatch watch_;
  Upload upload_;
  std::shared_ptr<http::UpstreamCall> relayed_;  // While relay() runs.
  std::optional<TimePoint> still_since_;         // Nothing moves, and the client sends no more.
  std::uint64_t moved_ = 0;                      // bytes_moved() at the last look.
  bool hijacked_ = false;
  bool answered_ = false;
  bool may_continue_ = false;
  bool must_linger_ = false;
  bool stopping_ = false;
  bool chunked_ = false;
};

}  // namespace dockherd::http_api
