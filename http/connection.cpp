#include "http/connection.hpp"

#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cstring>

#include "http/listen_address.hpp"

namespace dockherd::http {

namespace {

// If nothing is being sent, a host that vanished is noticed after 15 + 3 * 5 s. If something is,
// the system does not probe: see has_vanished(). TCP_USER_TIMEOUT would also end a reader that
// pauses, because it counts the time in which the other side has no room.
using KeepIdle = asio::detail::socket_option::integer<IPPROTO_TCP, TCP_KEEPIDLE>;
using KeepInterval = asio::detail::socket_option::integer<IPPROTO_TCP, TCP_KEEPINTVL>;
using KeepCount = asio::detail::socket_option::integer<IPPROTO_TCP, TCP_KEEPCNT>;
constexpr int keep_idle_seconds = 15;
constexpr int keep_interval_seconds = 5;
constexpr int keep_probes = 3;
constexpr int looks_per_silence = 8;

constexpr std::size_t first_read_bytes = 4u << 10;

using Pieces = std::array<asio::const_buffer, 2>;

Pieces pieces_after(std::size_t done, std::string_view head, std::string_view body) {
  const std::size_t head_done = std::min(done, head.size());
  head.remove_prefix(head_done);
  body.remove_prefix(done - head_done);
  return {asio::buffer(head.data(), head.size()), asio::buffer(body.data(), body.size())};
}

}  // namespace

Connection::Connection(Socket socket, const Clock& clock)
    : socket_(std::move(socket)), clock_(clock), read_size_(first_read_bytes) {
  boost::system::error_code ignored;  // A client that is already gone shows at the first read.
  socket_.non_blocking(true, ignored);
}

Connection::Socket Connection::without_delay(Socket socket) {
  boost::system::error_code ignored;
  socket.set_option(asio::ip::tcp::no_delay(true), ignored);
  socket.set_option(asio::socket_base::keep_alive(true), ignored);
  socket.set_option(KeepIdle(keep_idle_seconds), ignored);
  socket.set_option(KeepInterval(keep_interval_seconds), ignored);
  socket.set_option(KeepCount(keep_probes), ignored);
  return socket;
}

std::string Connection::remote_address() const {
  boost::system::error_code failure;
  const auto remote = socket_.remote_endpoint(failure);
  const int family = remote.protocol().family();
  if (failure || (family != AF_INET && family != AF_INET6)) return {};
  asio::ip::tcp::endpoint endpoint;
  std::memcpy(endpoint.data(), remote.data(), std::min(endpoint.capacity(), remote.size()));
  endpoint.resize(remote.size());
  return format_address(endpoint);
}

void Connection::arm(Duration timeout) {
  deadline_ = clock_.now() + timeout;
  expired_ = false;
}

void Connection::expire(TimePoint now, Duration longest_silence) {
  if (now >= write_deadline_) {
    stalled_ = true;
    reset();
    return;
  }
  // TLS output from a read, or the end, that the socket had no room for.
  if (channel_ && !writing_ && is_open()) push_now();
  if (now >= next_look_ && is_open()) {
    next_look_ = now + longest_silence / looks_per_silence;
    if (has_vanished(now, longest_silence)) {
      close();
      return;
    }
  }
  if (now < deadline_) return;
  expired_ = true;
  interrupt();
}

bool Connection::has_vanished(TimePoint now, Duration longest_silence) {
  tcp_info info{};
  socklen_t size = sizeof info;
  const bool is_tcp =
      ::getsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_INFO, &info, &size) == 0;
  if (!is_tcp) {
    next_look_ = TimePoint::max();  // A unix socket's other end does not vanish.
    return false;
  }
  // If the other side has no room, only probes are sent. It answers them, or it is gone.
  const bool awaits = info.tcpi_unacked > 0 || info.tcpi_probes >= keep_probes;
  if (!awaits) {
    silent_since_.reset();
    return false;
  }
  // Data that comes is an acknowledgement, too, but the system counts it apart. The silence before
  // something was sent does not count, so the time begins when unacknowledged data was first seen.
  const std::chrono::milliseconds heard_ago(
      std::min(info.tcpi_last_ack_recv, info.tcpi_last_data_recv));
  silent_since_ = std::max<TimePoint>(silent_since_.value_or(now), now - heard_ago);
  return now - *silent_since_ >= longest_silence;
}

void Connection::interrupt() {
  boost::system::error_code ignored;
  socket_.cancel(ignored);
}

bool Connection::is_quiet() {
  char byte = 0;
  boost::system::error_code failure;
  socket_.receive(asio::buffer(&byte, 1), asio::socket_base::message_peek, failure);
  const bool held = buffer_.size() > 0 || (channel_ && channel_->holds_input());
  return failure == asio::error::would_block && !held;
}

Connection::FarEnd Connection::far_end() {
  if (!is_open() || truncated_) return FarEnd::broken;
  const bool said = channel_ && channel_->heard_end();
  pollfd look{socket_.native_handle(), POLLRDHUP, 0};
  if (::poll(&look, 1, 0) <= 0) return said ? FarEnd::ended : FarEnd::open;
  if ((look.revents & (POLLERR | POLLHUP | POLLNVAL)) != 0) return FarEnd::broken;
  return said || (look.revents & POLLRDHUP) != 0 ? FarEnd::ended : FarEnd::open;
}

void Connection::shut_send() {
  if (channel_) return shut_sealed();
  boost::system::error_code ignored;
  socket_.shutdown(asio::socket_base::shutdown_send, ignored);
}

void Connection::reset_at_close(bool resets) {
  boost::system::error_code ignored;
  socket_.set_option(asio::socket_base::linger(resets, 0), ignored);
}

/// Closes without waiting for the other side to read what was written, because it does not.
void Connection::reset() {
  reset_at_close(true);
  close();
}

void Connection::probe_often() {
  boost::system::error_code ignored;  // A unix socket has no probes.
  socket_.set_option(KeepIdle(1), ignored);
  socket_.set_option(KeepInterval(1), ignored);
  socket_.set_option(KeepCount(keep_idle_seconds + keep_probes * keep_interval_seconds - 1),
                     ignored);
}

void Connection::abandon() {
  int unsent = 0;
  if (is_open() && ::ioctl(socket_.native_handle(), TIOCOUTQ, &unsent) == 0 && unsent > 0)
    reset_at_close(true);
  close();
}

void Connection::close() {
  boost::system::error_code ignored;
  socket_.close(ignored);
}

void Connection::rest() {
  if (buffer_.size() > 0 || buffer_.capacity() <= first_read_bytes) return;
  buffer_.shrink_to_fit();
  read_size_ = first_read_bytes;
}

asio::awaitable<Connection::ReadEnd> Connection::read_some(std::size_t at_most) {
  return channel_ ? read_sealed(at_most) : read_plain(at_most);
}

asio::awaitable<Connection::ReadEnd> Connection::read_plain(std::size_t at_most) {
  // After the end has been read, Asio would wait for another event, and there may be none.
  if (heard_end_) co_return ReadEnd::ended;
  boost::system::error_code failure;
  const std::size_t wanted = std::min(at_most, read_size_);
  const auto space = buffer_.prepare(wanted);
  const std::size_t count =
      co_await socket_.async_read_some(space, asio::redirect_error(asio::use_awaitable, failure));
  buffer_.commit(count);
  moved_ += count;
  heard_end_ = failure == asio::error::eof;
  // A connection with much data is read in large pieces; an idle one holds a small buffer.
  if (count == read_size_) read_size_ *= 2;
  if (!failure) co_return ReadEnd::some;
  co_return expired_ ? ReadEnd::timed_out : ReadEnd::ended;
}

asio::awaitable<bool> Connection::write(std::string_view head, std::string_view body,
                                        Duration timeout) {
  return channel_ ? write_sealed(head, body, timeout) : write_all(head, body, timeout);
}

asio::awaitable<bool> Connection::write(std::string_view head, std::string_view body) {
  return channel_ ? write_sealed(head, body, std::nullopt) : write_all(head, body, std::nullopt);
}

asio::awaitable<bool> Connection::write_all(std::string_view head, std::string_view body,
                                            std::optional<Duration> timeout) {
  // Nearly always the socket takes all at once: no suspension, no deadline.
  boost::system::error_code failure;
  const std::size_t size = head.size() + body.size();
  const Pieces all = pieces_after(0, head, body);
  std::size_t done = socket_.write_some(all, failure);
  if (failure && failure != asio::error::would_block) co_return false;
  failure = {};
  moved_ += done;
  while (done < size && !failure) {
    if (timeout) write_deadline_ = clock_.now() + *timeout;
    writing_ = true;
    const Pieces rest = pieces_after(done, head, body);
    const std::size_t count =
        co_await socket_.async_write_some(rest, asio::redirect_error(asio::use_awaitable, failure));
    done += count;
    moved_ += count;
  }
  write_deadline_ = TimePoint::max();
  writing_ = false;
  co_return !failure;
}

void Connection::write_now(std::string_view bytes) {
  if (channel_) {
    if (channel_->write(bytes)) push_now();
    return;
  }
  boost::system::error_code ignored;
  socket_.write_some(asio::buffer(bytes.data(), bytes.size()), ignored);
}

asio::awaitable<void> Connection::linger(Duration timeout) {
  boost::system::error_code failure;
  if (channel_) {
    shut_sealed();
  } else {
    socket_.shutdown(asio::socket_base::shutdown_send, failure);
  }
  if (failure) co_return;
  arm(timeout);
  ReadEnd end = ReadEnd::some;
  while (end == ReadEnd::some && clock_.now() < deadline_) {
    buffer_.clear();
    end = co_await read_plain(64u << 10);  // No need to decrypt what is dropped.
  }
  disarm();
}

}  // namespace dockherd::http
