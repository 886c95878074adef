// The part of Session between a request's head and its answer: who calls, and whether they may now.
#include "http_api/session.hpp"

#include "http/message_head.hpp"
#include "trust/token_protocol.hpp"

namespace dockherd::http_api {

namespace {

/// A request under way, counted for as long as it lives.
class Counted {
 public:
  Counted(ClientLimits& limits, std::string caller) : limits_(limits), caller_(std::move(caller)) {}
  ~Counted() { limits_.end(caller_); }
  Counted(const Counted&) = delete;
  Counted& operator=(const Counted&) = delete;

 private:
  ClientLimits& limits_;
  const std::string caller_;
};

/// Users are counted by their names, whatever their address; other callers by their address.
std::string counted_as(const Caller& caller) {
  return caller.principal.name.empty() ? "from " + caller.address : caller.principal.name;
}

/// In a herd without users, programs of this host have no limits per caller.
bool is_paced(const Caller& caller) {
  return !caller.principal.name.empty() || !is_loopback_address(caller.address);
}

RequestKind kind_of(Route route) {
  if (route == Route::run_action) return RequestKind::action;
  return route == Route::docker ? RequestKind::docker : RequestKind::own;
}

}  // namespace

Result<Caller> Session::identify(const Head& head) const {
  const auto marked = [this](Result<Caller> caller) {
    if (caller) caller->asks_a_manager = context_.settings.as_manager;
    return caller;
  };
  if (context_.authenticator == nullptr) return marked(Caller({}, address_, true));
  Credentials credentials;
  credentials.authorization = http::as_view(head[beast_http::field::authorization]);
  credentials.certificate_name = connection_->client_name();
  credentials.address = address_;
  credentials.now = context_.clock.wall_now();
  credentials.to_agents_port = context_.settings.for_agents;
  credentials.to_unix_socket = context_.settings.on_unix_socket;
  credentials.user =
      http::as_view(head[boost::beast::string_view(user_header.data(), user_header.size())]);
  credentials.role =
      http::as_view(head[boost::beast::string_view(role_header.data(), role_header.size())]);
  const std::string_view by_protocol =
      trust::token_in_protocols(http::as_view(head[beast_http::field::sec_websocket_protocol]));
  // If there are two tokens, a proxy before us may have checked the other one.
  if (head.count(beast_http::field::authorization) + (by_protocol.empty() ? 0 : 1) > 1) {
    return Error(errc::bad_request, "two tokens");
  }
  const std::string said_by_protocol = "Bearer " + std::string(by_protocol);
  if (!by_protocol.empty()) credentials.authorization = said_by_protocol;
  return marked(context_.authenticator->authenticate(credentials));
}

/// The answer to a caller who may not ask now. If there is none, the request counts from here on.
std::optional<Response> Session::refuse_caller(const Head& head, Route route,
                                               const Result<Caller>& caller) {
  const bool for_docker = route == Route::docker;
  const TimePoint now = context_.clock.now();
  std::optional<Response> refusal;
  Caller known({}, address_, false);
  known.principal.role = trust::Role::viewer;
  if (!caller) {
    // Guesses of tokens have the same rate limit as requests, but are counted apart.
    const bool may_guess = context_.limits.take("unknown " + address_, now);
    const OverLimit too_many{429, 1, "too many requests without a valid token"};
    refusal =
        may_guess ? unauthorized_response(for_docker) : over_limit_response(too_many, for_docker);
  } else if (!context_.settings.for_agents) {
    known = *caller;
    const auto over = context_.limits.begin(counted_as(known), is_paced(known), now);
    if (over) refusal = over_limit_response(*over, for_docker);
  }
  if (!refusal) return std::nullopt;
  AuditEntry entry;
  entry.action = std::string(http::as_view(head.method_string())) + " " +
                 std::string(path_of(http::as_view(head.target())));
  entry.status = refusal->status;
  context_.audit.note(known, entry);
  return refusal;
}

asio::awaitable<bool> Session::serve_known(std::shared_ptr<RequestBody> body, Route route) {
  const Head& head = body->head();
  kind_ = kind_of(route);
  if (is_open_to_all(head.method(), http::as_view(head.target()))) {
    Caller anybody({}, address_, false);
    anybody.principal.role = trust::Role::viewer;
    if (route == Route::docker) co_return co_await serve_docker(body, std::move(anybody));
    co_return co_await serve_own(body, std::move(anybody));
  }
  auto caller = identify(head);
  if (const auto refusal = refuse_caller(head, route, caller)) {
    phase_ = Phase::answering;
    co_await send_last(*refusal);
    co_return false;
  }
  caller->idempotency_key =
      http::as_view(head[boost::beast::string_view(key_header.data(), key_header.size())]);
  std::optional<Counted> counted;
  if (!context_.settings.for_agents) counted.emplace(context_.limits, counted_as(*caller));
  if (route == Route::docker) co_return co_await serve_docker(body, std::move(*caller));
  co_return co_await serve_own(body, std::move(*caller));
}

}  // namespace dockherd::http_api
