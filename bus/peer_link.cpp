#include "bus/peer_link.hpp"

#include <algorithm>
#include <atomic>
#include <boost/system/system_error.hpp>
#include <utility>

#include "base/limits.hpp"
#include "bus/curve.hpp"

namespace dockherd::bus {

namespace {

// Messages that libzmq may hold for one peer. Together with copied_frame_bytes it bounds what is
// not counted in bytes: 256 messages of a few frames of less than 8 KB.
constexpr int libzmq_queue_messages = 256;
// Every so many messages one is marked, so that we learn how far libzmq has come.
constexpr std::uint64_t mark_every = 64;
// Larger frames are lent to libzmq, which saves a copy and tells when they have left.
constexpr std::size_t copied_frame_bytes = 8u << 10;

constexpr std::chrono::milliseconds first_redial{200};
constexpr std::chrono::milliseconds slowest_redial{1'600};
// The first tries may end before a distant peer has even accepted the connection.
constexpr unsigned short_tries = 2;
// The kernel accepts connections for a frozen process too, so a handshake proves nothing for long.
constexpr std::chrono::seconds longest_link_delay{5};
constexpr std::chrono::milliseconds doubt_interval{50};

std::size_t size_of(const Frames& frames) {
  std::size_t bytes = 0;
  for (const std::string& frame : frames) bytes += frame.size();
  return bytes;
}

}  // namespace

/// Counters of what libzmq holds. Its I/O thread writes them too.
struct PeerLink::Inside {
  std::atomic<std::size_t> bytes{0};        // In lent frames.
  std::atomic<std::uint64_t> mark_left{0};  // Number of the last marked message that has left.
};

namespace {

/// A frame lent to libzmq; its I/O thread gives it back when it has left or was dropped.
template <typename Inside>
struct LentFrame {
  LentFrame(std::string frame, std::shared_ptr<Inside> counters)
      : text(std::move(frame)), inside(std::move(counters)) {
    inside->bytes.fetch_add(text.size(), std::memory_order_relaxed);
  }
  ~LentFrame() {
    inside->bytes.fetch_sub(text.size(), std::memory_order_relaxed);
    if (mark != 0) inside->mark_left.store(mark, std::memory_order_release);
  }
  LentFrame(const LentFrame&) = delete;
  LentFrame& operator=(const LentFrame&) = delete;

  zmq::message_t message() {
    const auto give_back = [](void*, void* lent) { delete static_cast<LentFrame*>(lent); };
    return {text.data(), text.size(), give_back, this};
  }

  std::string text;
  std::shared_ptr<Inside> inside;
  std::uint64_t mark = 0;
};

}  // namespace

PeerLink::PeerLink(asio::any_io_executor executor, zmq::context_t& context, std::string identity,
                   std::string endpoint, std::shared_ptr<const BusKeys> keys, Handlers handlers)
    : executor_(std::move(executor)),
      context_(context),
      identity_(std::move(identity)),
      endpoint_(std::move(endpoint)),
      keys_(std::move(keys)),
      handlers_(std::move(handlers)),
      timer_(executor_),
      redial_delay_(first_redial),
      inside_(std::make_shared<Inside>()) {
  dial();
}

PeerLink::~PeerLink() {
  drop_dealer();
}

void PeerLink::dial() {
  drop_dealer();
  try {
    open_dealer();
  } catch (const zmq::error_t&) {
    drop_dealer();  // Out of descriptors: the next try may find some.
  } catch (const boost::system::system_error&) {
    drop_dealer();  // The same, told by asio.
  }
  ++tries_;
  redial_at_ = std::chrono::steady_clock::now() + redial_delay_;
  check_dial_later();
}

void PeerLink::drop_dealer() {
  if (handshake_ && socket_ && !socket_->closed()) handshake_->close(socket_->raw());
  handshake_.reset();
  socket_.reset();
}

void PeerLink::open_dealer() {
  socket_ = std::make_unique<ZmqSocket>(executor_, context_, zmq::socket_type::dealer);
  zmq::socket_t& dealer = socket_->raw();
  dealer.set(zmq::sockopt::routing_id, keys_ ? identity_ + link_nonce() : identity_);
  if (keys_) connect_with(dealer, *keys_, failed_handshakes_);
  dealer.set(zmq::sockopt::immediate, true);
  dealer.set(zmq::sockopt::reconnect_ivl, -1);
  dealer.set(zmq::sockopt::sndhwm, libzmq_queue_messages);
  dealer.set(zmq::sockopt::rcvhwm, 4);  // A peer's ROUTER never answers.
  dealer.set(zmq::sockopt::maxmsgsize, std::int64_t{1} << 16);
  // Without a key, nearly all handshakes succeed at once and need no monitor.
  if (keys_ || tries_ > 0)
    handshake_ = std::make_unique<ClientHandshake>(executor_, context_, dealer);
  dealer.connect(endpoint_);
  socket_->watch([this] { take_turn(); });
}

void PeerLink::check_dial_later() {
  timer_.expires_after(first_redial);
  timer_.async_wait([this, alive = std::weak_ptr(alive_)](const boost::system::error_code& error) {
    if (error || alive.expired() || up_ || closed_) return;
    // The link may have been up for long, while this loop was too busy to see it.
    if (socket_) take_turn();
    if (alive.expired() || closed_) return;
    if (up_) return socket_->look_again();
    check_dial();
  });
}

void PeerLink::check_dial() {
  using State = ClientHandshake::State;
  const auto now = std::chrono::steady_clock::now();
  const State handshake = handshake_ ? handshake_->state() : State::not_connected;
  const bool may_be_slow = handshake == State::in_progress || tries_ <= short_tries;
  if (may_be_slow && now - since_ < longest_link_delay) handlers_.on_delayed();
  if (handshake == State::in_progress || now < redial_at_) return check_dial_later();
  if (handshake != State::not_connected) ++failed_handshakes_;
  // A peer that is being killed hangs up, too; two failures for each key are no accident.
  if (keys_ && handshake == State::refused && ++refused_ == 2 * keys_->size())
    handlers_.on_refused();
  redial_delay_ = std::min(2 * redial_delay_, slowest_redial);
  dial();
}

bool PeerLink::send(Frames frames) {
  if (!up_ || !queue_.empty() || !send_now(frames)) {
    queued_bytes_ += size_of(frames);
    queue_.push_back(std::move(frames));
    if (up_) socket_->want_writable(true);
    if (up_ && queue_.size() == 1) doubt();
  }
  return unsent_bytes() <= limits::bus_peer_queue_bytes;
}

/// False when libzmq has no room or no connection for it; the frames are then untouched.
bool PeerLink::send_now(Frames& frames) {
  for (std::size_t i = 0; i < frames.size(); ++i) {
    std::string& frame = frames[i];
    const bool more = i + 1 < frames.size();
    const bool marked = i == 0 && (sent_ + 1) % mark_every == 0;
    zmq::message_t message;
    LentFrame<Inside>* lent = nullptr;
    if (marked || (i > 0 && frame.size() >= copied_frame_bytes)) {
      // The first frame may be refused and is needed again then; it is small (ZRE's own).
      lent = new LentFrame<Inside>(i == 0 ? frame : std::move(frame), inside_);
      lent->mark = marked ? sent_ + 1 : 0;
      message = lent->message();
    } else {
      message = zmq::message_t(frame.data(), frame.size());
    }
    if (socket_->send(message, more) != SendOutcome::sent && i == 0) {
      if (lent != nullptr) lent->mark = 0;
      return false;
    }
  }
  ++sent_;
  return true;
}

void PeerLink::take_turn() {
  zmq::message_t unwanted;
  for (int i = 0; i < libzmq_queue_messages && socket_->receive(unwanted); ++i) {
  }
  if (!up_) {
    if (!socket_->events().writable) return;
    up_ = true;
    if (handshake_) handshake_->close(socket_->raw());
    handshake_.reset();
    timer_.cancel();
  }
  if (!queue_.empty()) flush();
  // Ask this first: messages that leave meanwhile would make a link that was just full look broken.
  const bool full = may_be_full();
  if (socket_->events().writable) return;
  if (full) {
    doubt();
  } else {
    broken("the connection was closed");
  }
}

void PeerLink::flush() {
  while (!queue_.empty()) {
    const std::size_t bytes = size_of(queue_.front());
    if (!send_now(queue_.front())) break;
    queued_bytes_ -= bytes;
    queue_.pop_front();
  }
  socket_->want_writable(!queue_.empty());
}

/// Not writable means full or broken. Full means that at least half the queue is inside libzmq (it
/// reports room in halves); were the connection broken it would have dropped all of it, and the
/// marks would soon show that.
bool PeerLink::may_be_full() const {
  const std::uint64_t left = inside_->mark_left.load(std::memory_order_acquire);
  return sent_ - left >= libzmq_queue_messages / 2;
}

/// Looks again until the link is writable or certainly broken. A send may have swallowed the sign
/// of a broken connection, or the dropped messages may not have been counted yet.
void PeerLink::doubt() {
  if (doubting_) return;
  doubting_ = true;
  timer_.expires_after(doubt_interval);
  timer_.async_wait([this, alive = std::weak_ptr(alive_)](const boost::system::error_code& error) {
    if (error || alive.expired() || closed_) return;
    doubting_ = false;
    take_turn();
    // This turn was not caused by the socket, and may have swallowed its sign of new room.
    if (!alive.expired() && !closed_) socket_->look_again();
  });
}

void PeerLink::broken(const std::string& reason) {
  const Broken on_broken = std::move(handlers_.on_broken);
  close(0);
  if (on_broken) on_broken(reason);  // May destroy this link.
}

void PeerLink::close(int linger_ms) {
  closed_ = true;
  timer_.cancel();
  handlers_ = {};
  if (handshake_ && socket_ && !socket_->closed()) handshake_->close(socket_->raw());
  if (socket_) socket_->close(linger_ms);
}

std::size_t PeerLink::unsent_bytes() const {
  return queued_bytes_ + inside_->bytes.load(std::memory_order_relaxed);
}

}  // namespace dockherd::bus
