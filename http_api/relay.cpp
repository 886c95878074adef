// The part of Exchange that passes a request on to an upstream. Data is never held back or
// collected: one piece of at most a read's size is under way in each direction.
#include "base/limits.hpp"
#include "http/upstream_call.hpp"
#include "http_api/exchange.hpp"
#include "http_api/responses.hpp"

namespace dockherd::http_api {

namespace {

constexpr std::size_t raw_read_bytes = 128u << 10;

std::string_view bytes_of(boost::beast::flat_buffer& buffer) {
  return {static_cast<const char*>(buffer.data().data()), buffer.size()};
}

std::string passed_head(const boost::beast::http::response<http::PassingBody>& head,
                        http::ConnectionHeader connection) {
  std::string out;
  const bool upgrade = head.result_int() == 101;
  const auto reason = head.reason();
  http::render_passed(out, head.result_int(), {reason.data(), reason.size()},
                      http::passed_on(head, upgrade), connection);
  return out;
}

}  // namespace

// --- the request's body --------------------------------------------------------------------------

void Exchange::begin_upload(std::vector<std::shared_ptr<http::Connection>> upstreams) {
  const bool more = !body_->arrived().empty() || !body_->complete();
  if (!more || upstreams.empty()) return;
  // A single upstream may take as long as the client waits.
  std::optional<Duration> patience;
  if (upstreams.size() > 1) patience = context_.settings.write_timeout;
  upload_.pass_body(body_, std::move(upstreams), patience);
}

asio::awaitable<void> Exchange::end_upload() {
  if (!upload_.active()) co_return;
  may_continue_ = false;
  must_linger_ = client_->is_open();
  co_await upload_.end();
}

asio::awaitable<void> Exchange::give_go_ahead() {
  co_await body_->give_go_ahead(context_.settings.write_timeout);
}

// --- passing on ----------------------------------------------------------------------------------

asio::awaitable<Result<void>> Exchange::relay(RelayOrder order) {
  const auto call = std::make_shared<http::UpstreamCall>(context_.upstreams, order.address);
  relayed_ = call;
  // dockerd takes a client that sends no more for gone, so let the upstream see the same. It may
  // still answer, and its answer goes to the client: see look_after_client().
  const bool may_be_hijacked = order.may_be_hijacked;
  on_client_gone([call, client = client_, may_be_hijacked] {
    // What the client has sent as input must go first, once the connection has been taken over.
    if (may_be_hijacked && client->buffer().size() > 0) return;
    if (call->connected()) call->connection()->shut_send();
  });
  auto begun = co_await begin_relay(*call, order);
  if (begun && client_is_gone() && !may_be_hijacked) call->connection()->shut_send();
  if (begun) begun = co_await await_head(*call, order);
  if (begun && order.reword) {
    begun = co_await relay_reworded(*call, order);
  } else if (begun && order.may_be_hijacked && call->ends_with_connection()) {
    co_await relay_hijacked(*call, order);
  } else if (begun) {
    co_await relay_body(*call);
  }
  co_await end_upload();
  on_client_gone(nullptr);
  relayed_.reset();
  // Our side of the connection has been shut, so it cannot be used again.
  if (client_is_gone() && call->connected()) call->connection()->close();
  call->give_up();
  co_return begun;
}

asio::awaitable<Result<void>> Exchange::begin_relay(http::UpstreamCall& call, RelayOrder& order) {
  order.head.version = version();
  const std::string_view arrived = body_->arrived();
  if (body_->malformed()) co_return Error(errc::bad_request, std::string(malformed_body_sentence));
  const TimePoint connected_by =
      std::min<TimePoint>(order.deadline, context_.clock.now() + limits::host_connect_timeout);
  auto sent = co_await call.send(std::move(order.head), arrived, connected_by);
  body_->drop();
  if (!sent) co_return sent.error();
  begin_upload({call.connection()});
  co_return Result<void>();
}

asio::awaitable<Result<void>> Exchange::await_head(http::UpstreamCall& call,
                                                   const RelayOrder& order) {
  for (;;) {
    auto head = co_await call.read_head(order.deadline);
    if (!head) co_return head.error();
    if (!call.is_interim()) break;
    const std::string interim = passed_head(call.head(), http::ConnectionHeader::none);
    co_await client_->write(interim, "");
  }
  const unsigned status = call.head().result_int();
  if (order.on_status) order.on_status(status);
  if (order.before_answer) co_await order.before_answer(status);
  co_return Result<void>();
}

asio::awaitable<Result<void>> Exchange::relay_reworded(http::UpstreamCall& call,
                                                       const RelayOrder& order) {
  auto whole = co_await call.read_whole(limits::upstream_response_bytes, order.deadline);
  if (!whole) co_return whole.error();
  begin_answer(whole->status);
  const auto status = static_cast<unsigned>(whole->status);
  const std::string body = order.reword(status, std::move(whole->body));
  const auto reason = call.head().reason();
  std::string head;
  whole->headers.emplace_back("Content-Length", std::to_string(body.size()));
  const http::ConnectionHeader connection = persistence(true);
  http::render_passed(head, status, {reason.data(), reason.size()}, whole->headers, connection);
  const bool sent = co_await client_->write(head, method() == "HEAD" ? "" : std::string_view(body),
                                            context_.settings.write_timeout);
  if (!sent) may_continue_ = must_linger_ = false;
  co_return Result<void>();
}

asio::awaitable<void> Exchange::relay_body(http::UpstreamCall& call) {
  begin_answer(static_cast<int>(call.head().result_int()));
  call.outlive_loss();
  const http::ConnectionHeader connection = persistence(!call.ends_with_connection());
  std::string head = passed_head(call.head(), connection);
  std::string_view piece = call.arrived();
  for (;;) {
    const bool sent = co_await client_->write(head, piece);
    head.clear();
    if (!sent) {
      may_continue_ = must_linger_ = false;
      co_return;
    }
    piece = co_await call.read_raw();
    if (piece.empty()) break;
  }
  if (!call.complete()) break_off();
}

asio::awaitable<void> Exchange::relay_hijacked(http::UpstreamCall& call, const RelayOrder& order) {
  begin_answer(static_cast<int>(call.head().result_int()));
  call.outlive_loss();
  hijacked_ = true;
  co_await stop_watching();
  const std::string head =
      passed_head(call.head(), http::ConnectionHeader::none).append(order.end_mark);
  if (order.resets_when_cut) client_->reset_at_close(true);
  const std::shared_ptr<http::Connection>& upstream = call.connection();
  auto& buffer = upstream->buffer();
  if (order.before_passing) co_await order.before_passing(bytes_of(buffer));
  bool open = co_await client_->write(head, bytes_of(buffer));
  buffer.clear();
  if (!upload_.active()) upload_.pass_input(upstream);
  while (open) {
    const auto end = co_await upstream->read_some(raw_read_bytes);
    if (end != http::Connection::ReadEnd::some) break;
    if (order.before_passing) co_await order.before_passing(bytes_of(buffer));
    open = co_await client_->write(bytes_of(buffer), "");
    buffer.clear();
  }
  // A daemon resets the connection when it has left input unread, an agent only when it is cut.
  const bool is_whole = upstream->is_open() && (http::UpstreamPool::is_daemon(order.address)
                                                    ? !upstream->truncated()
                                                    : upstream->has_ended_whole());
  if (open && is_whole && !order.end_mark.empty())
    open = co_await client_->write(order.end_mark, "");
  if (is_whole && order.resets_when_cut) client_->reset_at_close(false);
  must_linger_ = open;
  if (upstream->truncated() || (!is_whole && order.resets_when_cut)) break_off();
}

}  // namespace dockherd::http_api
