// One socket, of a client or to an upstream, with its read buffer and its deadline, plain or by
// TLS. Knows nothing of HTTP.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "http/tls_channel.hpp"

namespace dockherd::http {

/// Reads and writes with deadlines. A deadline is only a point in time here: the server's
/// sweep calls expire() every so often, which costs a request nothing. A timer for each read would
/// cost two system calls.
/// Uses TLS after secure() and handshake(); then everything below is about the data inside TLS. A
/// connection can be half-closed as with TCP: close_notify goes before the socket's own end. Shared
/// by the coroutines that read it and that write it: at most one of each at a time.
class Connection {
 public:
  using Socket = asio::generic::stream_protocol::socket;  ///< TCP or unix.

  enum class ReadEnd {
    some,       ///< The buffer has more bytes.
    ended,      ///< The client sends no more (it may still read), or the connection broke.
    timed_out,  ///< The deadline passed.
  };

  Connection(Socket socket, const Clock& clock);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// Sets TCP_NODELAY, and has the system probe a silent peer.
  static Socket without_delay(Socket socket);

  /// From now on all goes through `channel`. Once, before anything is read or written.
  void secure(std::unique_ptr<TlsChannel> channel);
  enum class Handshake {
    done,
    plain_http,  ///< The other side does not speak TLS but HTTP. All is plain from now on.
    timed_out,   ///< The deadline set by arm() passed.
    failed,      ///< tls_failure() says why.
  };
  asio::awaitable<Handshake> handshake();
  /// For people: why the handshake failed, or why later data was rejected. Empty when TLS has found
  /// no fault.
  std::string tls_failure() const;
  /// The common name of the verified certificate of the other side; empty without one.
  std::string_view client_name() const;
  /// "127.0.0.1:8080" of the other side; empty for a unix socket.
  std::string remote_address() const;

  /// What was read and not yet consumed.
  boost::beast::flat_buffer& buffer() { return buffer_; }

  /// Reads at least one byte, at most `at_most`, within the deadline set by arm(). interrupt() and
  /// cancellation end it as `ended`. The buffer grows with what comes.
  asio::awaitable<ReadEnd> read_some(std::size_t at_most);

  /// Writes both, in one call where the socket takes them. False when the other side is gone or
  /// takes nothing of it for `timeout`; then the connection is closed, too.
  asio::awaitable<bool> write(std::string_view head, std::string_view body, Duration timeout);
  /// As above, for as long as the other side is there.
  asio::awaitable<bool> write(std::string_view head, std::string_view body);

  /// Writes what the socket takes at once. For a last message when there is no time to wait.
  void write_now(std::string_view bytes);

  /// Ends our side, then reads and drops what still comes until the client closes, for at most
  /// `timeout`. Closing a socket with unread bytes resets it, and the reset may overtake the
  /// response (RFC 9112, 9.6).
  asio::awaitable<void> linger(Duration timeout);

  /// Frees the memory that a large message needed. For a connection that may idle now.
  void rest();

  /// The deadline of the next reads, from now.
  void arm(Duration timeout);
  void arm_until(TimePoint deadline) {
    deadline_ = deadline;
    expired_ = false;
  }
  void disarm() { deadline_ = TimePoint::max(); }
  /// Ends the current wait if its deadline is before `now`. Closes the connection if the other side
  /// has vanished: something that was sent has not been acknowledged for `longest_silence`, and
  /// nothing has come. A reader that pauses has acknowledged all that it was sent, so it may pause
  /// for as long as it likes. Called by the server's and the upstream pool's sweep.
  void expire(TimePoint now, Duration longest_silence);
  /// Ends the current wait.
  void interrupt();
  /// Says that we send no more; the other side may go on.
  void shut_send();
  /// Whether a close, also that by the death of this process, resets the connection.
  void reset_at_close(bool resets);
  /// Has the system ask each second whether a silent other side still knows of the connection. It
  /// is given up after the same time as otherwise.
  void probe_often();
  /// Closes, and drops what has not been sent yet.
  void abandon();
  /// Ends both directions; waits under way end, too. May be called again.
  void close();
  bool is_open() const { return socket_.is_open(); }
  /// The connection ended without a close_notify, so what came may be only a part of what was sent.
  /// Known with TLS only.
  bool truncated() const { return truncated_; }
  /// The other side has said that it sends no more, and has not been cut off.
  bool has_ended_whole() const { return channel_ ? !truncated_ : heard_end_; }
  /// Nothing has come, not even the other side's end. For a connection that nobody reads.
  bool is_quiet();
  /// The state of the other side, whatever has been read. Makes a system call, but does not wait.
  enum class FarEnd {
    open,    ///< As far as is known.
    ended,   ///< It sends no more. Whether it still reads cannot be known.
    broken,  ///< It is gone; both directions have ended.
  };
  FarEnd far_end();
  /// How many bytes have been read and written: whether anything moves.
  std::uint64_t moved() const { return moved_; }
  /// A write waits until the other side reads.
  bool writing() const { return writing_; }
  /// It was closed because the other side did not read in time what was written.
  bool stalled() const { return stalled_; }

 private:
  bool has_vanished(TimePoint now, Duration longest_silence);
  void reset();
  asio::awaitable<bool> write_all(std::string_view head, std::string_view body,
                                  std::optional<Duration> timeout);
  asio::awaitable<ReadEnd> read_plain(std::size_t at_most);
  // connection_tls.cpp
  asio::awaitable<ReadEnd> read_sealed(std::size_t at_most);
  asio::awaitable<bool> write_sealed(std::string_view head, std::string_view body,
                                     std::optional<Duration> timeout);
  bool open_some(std::size_t at_most);
  asio::awaitable<ReadEnd> pull();
  bool pull_now(boost::system::error_code& failure);
  bool push_now();
  asio::awaitable<bool> push(std::optional<Duration> timeout);
  void shut_sealed();

  Socket socket_;
  const Clock& clock_;
  boost::beast::flat_buffer buffer_;
  TimePoint deadline_ = TimePoint::max();        // For reads.
  TimePoint write_deadline_ = TimePoint::max();  // For the write under way.
  TimePoint next_look_ = TimePoint::min();       // When to check next whether the peer vanished.
  std::optional<TimePoint> silent_since_;        // While something is not acknowledged.
  std::uint64_t moved_ = 0;
  std::size_t read_size_;                // The next read takes at most so much.
  std::unique_ptr<TlsChannel> channel_;  // None: plain.
  bool truncated_ = false;
  bool heard_end_ = false;  // The other side of a plain connection sends no more.
  bool shut_ = false;       // Shut the socket once the channel's output is sent.
  bool expired_ = false;
  bool writing_ = false;
  bool stalled_ = false;
};

}  // namespace dockherd::http
