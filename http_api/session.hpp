// One client's connection, as HTTP/1.0 and 1.1 (RFC 9112): requests in order, one at a time.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <memory>
#include <optional>
#include <string>

#include "base/log.hpp"
#include "http/connection.hpp"
#include "http/http_date.hpp"
#include "http/log_throttle.hpp"
#include "http_api/action_api.hpp"
#include "http_api/audit.hpp"
#include "http_api/authenticator.hpp"
#include "http_api/client_limits.hpp"
#include "http_api/docker_api.hpp"
#include "http_api/head_reader.hpp"
#include "http_api/request_meter.hpp"
#include "http_api/responses.hpp"
#include "http_api/routes.hpp"
#include "http_api/server_settings.hpp"

namespace dockherd::http_api {

/// What the sessions of one server share. Outlives them.
struct SessionContext {
  ActionApi& cluster;
  DockerApi& docker;
  ExchangeContext& exchange;
  const Clock& clock;
  const ServerSettings& settings;
  http::HttpDate& date;
  Logger log;
  Authenticator* authenticator;  ///< Null: a herd without users.
  ClientLimits& limits;
  AuditLog& audit;
  RequestMeter& meter;
  BodyBudget& bodies;
  http::LogThrottle said;  ///< Keeps warnings from repeating.
};

/// Reads requests within the limits, has them answered, writes the answers.
/// Owner: the coroutine that the server spawned for the connection. The server also calls expire()
/// and begin_stop().
/// A client that goes away while its action runs does not stop the action: it is noticed at the
/// write.
class Session {
 public:
  Session(http::Connection::Socket socket, SessionContext& context);
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  /// Runs until the client closes, breaks HTTP or is too slow, or until begin_stop().
  asio::awaitable<void> run();
  /// Instead of run(), for a connection over the limit.
  asio::awaitable<void> refuse();

  /// Called by the server's sweep: ends a wait whose deadline is before `now`, and looks after a
  /// client that waits long for its answer.
  void expire(TimePoint now);
  /// Ends the session at once between requests, else after the response under way.
  void begin_stop();

  /// Waits for a request: it may be closed, and the client asks again on a new connection.
  bool is_idle() const { return phase_ == Phase::idle && !stopping_; }
  const std::string& address() const { return address_; }

 private:
  using Head = beast_http::request<http::PassingBody>;
  enum class Phase { idle, receiving, answering, lingering };
  enum class Received { head, nothing, too_slow, broken };

  // session_handshake.cpp
  asio::awaitable<bool> secure();
  asio::awaitable<bool> shake_hands();
  void note_tls();
  void note(std::string_view what, std::string_view why);

  asio::awaitable<bool> serve_one();
  asio::awaitable<bool> serve_own(std::shared_ptr<RequestBody> body, Caller caller);
  asio::awaitable<bool> serve_docker(std::shared_ptr<RequestBody> body, Caller caller);
  // session_access.cpp
  asio::awaitable<bool> serve_known(std::shared_ptr<RequestBody> body, Route route);
  Result<Caller> identify(const Head& head) const;
  std::optional<Response> refuse_caller(const Head& head, Route route,
                                        const Result<Caller>& caller);
  asio::awaitable<Received> receive_head();
  asio::awaitable<Response> answer(const Head& head, std::string body, Caller caller);
  asio::awaitable<bool> send(const Response& response, Persistence persistence, bool with_body);
  /// Sends without waiting. For a session that has been cancelled.
  void say_now(const Response& response, bool with_body);
  asio::awaitable<void> send_last(const Response& response);
  Response response_to(const boost::system::error_code& fault) const;
  void count(RequestKind kind, int status);

  SessionContext& context_;
  std::shared_ptr<http::Connection> connection_;
  const std::string address_;              // The client's, without its port.
  std::optional<HeadReader> head_reader_;  // Reads the request under way.
  Exchange* exchange_ = nullptr;           // While one is being answered.
  std::size_t body_limit_ = 0;             // For the request under way, where it is read whole.
  boost::system::error_code fault_;        // Why Received::broken.
  std::string head_;                       // Reused, so that a response allocates nothing for it.
  Phase phase_ = Phase::idle;
  TimePoint received_;                      // When the current head came, or its first part.
  RequestKind kind_ = RequestKind::unread;  // The kind of that request.
  bool stopping_ = false;
};

}  // namespace dockherd::http_api
