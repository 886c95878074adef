#include "bus/mailbox.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <utility>

#include "base/limits.hpp"
#include "bus/curve.hpp"

namespace dockherd::bus {

namespace {

// Unread messages that libzmq may hold for each peer; beyond that, TCP holds the sender back.
// libzmq counts whole messages, not bytes. So anybody who may connect can make it hold this many of
// limits::bus_message_bytes each, and more with a message of endless frames.
constexpr int unread_messages_per_peer = 32;
// RFC 36: 0x01 and the UUID. With keys a link adds bytes that nobody can guess, so that no other
// member can take its place by giving the same identity.
constexpr std::size_t identity_bytes = 17;
constexpr std::size_t keyed_identity_bytes = identity_bytes + link_nonce_bytes;

// The time for a client's handshake. Until it is done, libzmq accepts a single command of up to
// limits::bus_message_bytes from the client: the time limits what strangers can make it hold.
constexpr int handshake_ms = 2'000;

/// Whether the port is in use, or was until a minute ago. The kernel reports connections that have
/// ended only to a socket that does not ask to reuse addresses.
bool was_in_use(const std::string& address, std::uint16_t port) {
  boost::system::error_code error;
  const auto host = asio::ip::make_address_v4(address, error);
  if (error) return false;
  asio::io_context unused;
  asio::ip::tcp::acceptor probe(unused, asio::ip::tcp::v4());
  probe.bind({host, port}, error);
  return error == asio::error::address_in_use;
}

}  // namespace

Mailbox::Mailbox(asio::any_io_executor executor, zmq::context_t& context, const Settings& settings)
    : keyed_(settings.keys != nullptr),
      router_(executor, context, zmq::socket_type::router),
      monitor_(executor, context, router_.raw(),
               ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_DISCONNECTED | failed_handshake_events) {
  zmq::socket_t& router = router_.raw();
  router.set(zmq::sockopt::router_handover, true);
  router.set(zmq::sockopt::maxmsgsize, static_cast<std::int64_t>(limits::bus_message_bytes));
  router.set(zmq::sockopt::rcvhwm, unread_messages_per_peer);
  router.set(zmq::sockopt::backlog, 512);  // A whole herd may connect at once.
  router.set(zmq::sockopt::handshake_ivl, handshake_ms);
  // Without keepalive, a peer whose machine vanished would stay connected.
  router.set(zmq::sockopt::tcp_keepalive, 1);
  router.set(zmq::sockopt::tcp_keepalive_idle, 60);
  router.set(zmq::sockopt::tcp_keepalive_intvl, 10);
  router.set(zmq::sockopt::tcp_keepalive_cnt, 3);
  if (settings.keys) {
    zap_.emplace(executor, context);
    serve_with(router, *settings.keys);
  }
  bind(settings);
}

/// Avoids ports whose connections the kernel still remembers, if there is another. Peers of a
/// process that has just died go on dialling its port. They would connect to a new process there
/// under the same identities as before, and zyre.js then loses the new process.
void Mailbox::bind(const Settings& settings) {
  for (const bool also_recent : {false, true}) {
    for (std::uint32_t port = settings.low; port <= settings.high; ++port) {
      const auto candidate = static_cast<std::uint16_t>(port);
      if (!also_recent && was_in_use(settings.address, candidate)) continue;
      const std::string endpoint = "tcp://" + settings.address + ":" + std::to_string(port);
      if (zmq_bind(router_.raw().handle(), endpoint.c_str()) == 0) {
        port_ = candidate;
        return;
      }
      if (zmq_errno() != EADDRINUSE) throw zmq::error_t();
    }
  }
  throw zmq::error_t();
}

void Mailbox::start(Handlers handlers) {
  handlers_ = std::move(handlers);
  router_.watch([this] { take_turn(); });
  // Messages that came before a connection closed are handled before its end is reported.
  monitor_.watch([this] {
    read_monitor();
    take_turn();
    router_.look_again();
  });
}

void Mailbox::close() {
  if (!router_.closed()) monitor_.close(router_.raw());
  router_.close(0);
  if (zap_) zap_->close();
}

void Mailbox::take_turn() {
  for (int i = 0; i < limits::bus_messages_per_turn; ++i) {
    Arrival arrival;
    switch (receive(arrival)) {
      case Received::nothing:
        report_closed();
        return;
      case Received::dropped:
        ++dropped_;
        break;
      case Received::message:
        note_connection(arrival.from, std::move(arrival.connection));
        handlers_.on_message(arrival.from, std::move(arrival.frames));
        break;
    }
  }
}

/// Reads one whole message, also when it is then dropped. Frames that nobody would read, or that
/// are too large together, are left out: the message counts in its sender's sequence all the same.
Mailbox::Received Mailbox::receive(Arrival& arrival) {
  zmq::message_t part;
  if (!router_.receive(part)) return Received::nothing;
  auto peer = peer_of(part);
  if (peer) arrival.connection.nonce = part.to_string_view().substr(identity_bytes);
  std::size_t bytes = 0;
  bool more = part.more();
  while (more) {
    if (!router_.receive(part)) return Received::nothing;  // Closed meanwhile.
    more = part.more();
    bytes += part.size();
    if (peer && arrival.frames.size() < limits::bus_frames && bytes <= limits::bus_message_bytes) {
      arrival.frames.emplace_back(static_cast<const char*>(part.data()), part.size());
    }
  }
  if (!peer || arrival.frames.empty()) return Received::dropped;
  arrival.from = *peer;
  arrival.connection.descriptor = zmq_msg_get(part.handle(), ZMQ_SRCFD);
  if (keyed_ && !is_senders_own(part, *peer)) {
    ++forged_;
    return Received::dropped;
  }
  if (replaced_.contains(arrival.connection.nonce)) return Received::dropped;
  if (!is_newest(*peer, arrival.connection.descriptor)) {
    const char* address = zmq_msg_gets(part.handle(), "Peer-Address");
    if (address != nullptr) arrival.connection.address = address;
  }
  return Received::message;
}

std::optional<NodeId> Mailbox::peer_of(const zmq::message_t& identity) const {
  const auto text = identity.to_string_view();
  const std::size_t expected = keyed_ ? keyed_identity_bytes : identity_bytes;
  if (text.size() != expected || text.front() != '\x01') return std::nullopt;
  return NodeId::from_bytes(text.substr(1, 16));
}

bool Mailbox::is_newest(const NodeId& peer, int descriptor) const {
  const auto known = connection_of_.find(peer);
  return known != connection_of_.end() && known->second.descriptor == descriptor;
}

std::string_view Mailbox::address_of(const NodeId& peer) const {
  const auto known = connection_of_.find(peer);
  return known == connection_of_.end() ? std::string_view() : known->second.address;
}

void Mailbox::note_connection(const NodeId& peer, Connection connection) {
  const int descriptor = connection.descriptor;
  if (const auto known = connection_of_.find(peer); known != connection_of_.end()) {
    Connection& last = known->second;
    if (last.nonce != connection.nonce) replaced_.add(std::exchange(last.nonce, connection.nonce));
    if (last.descriptor == descriptor) return;
  }
  // This is the first message of a connection. Descriptors are used again, so first read the
  // monitor's events about earlier connections. They include the beginning of this one, perhaps its
  // end.
  read_monitor();
  connection_of_[peer] = std::move(connection);
  if (open_.contains(descriptor)) {
    peer_of_[descriptor] = peer;
  } else {
    to_report_.emplace_back(peer, descriptor);
  }
}

void Mailbox::read_monitor() {
  while (const auto event = monitor_.next()) {
    if (keyed_) {
      const auto refused = failed_handshakes_.note(*event);
      if (refused && handlers_.on_refused) handlers_.on_refused(*refused);
    }
    if (event->event == ZMQ_EVENT_ACCEPTED) {
      open_.insert(event->value);
    } else if (event->event == ZMQ_EVENT_DISCONNECTED) {
      open_.erase(event->value);
      const auto peer = peer_of_.find(event->value);
      if (peer == peer_of_.end()) continue;
      to_report_.emplace_back(peer->second, event->value);
      peer_of_.erase(peer);
    }
  }
}

void Mailbox::report_closed() {
  for (const auto& [peer, descriptor] : std::exchange(to_report_, {})) {
    if (!is_newest(peer, descriptor)) continue;
    connection_of_.erase(peer);
    handlers_.on_connection_closed(peer);
  }
}

}  // namespace dockherd::bus
