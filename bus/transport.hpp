// Port: frames to and from peers. The event bus decides what they mean; a transport only moves
// them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"

namespace dockherd::bus {

/// The frames of one message, without the routing frame. The first is the ZRE frame.
using Frames = std::vector<std::string>;

/// Receives the messages and events of a transport. Calls come from the event loop, never from
/// inside a call into the transport.
class TransportListener {
 public:
  virtual ~TransportListener() = default;

  /// A message from whoever calls itself `from` (its DEALER's identity, RFC 36), in the order that
  /// they were sent on one connection. The ZRE frame and, unless it is too large, the content that
  /// follows: at most limits::bus_frames frames of limits::bus_message_bytes in total.
  virtual void on_message(const NodeId& from, Frames frames) = 0;

  /// The link to `peer` is gone, and messages may have been lost with it: the connection was closed
  /// or reset, or more than limits::bus_peer_queue_bytes were waiting in it. Not called after
  /// disconnect(), nor for a link that never came up: it is dialled until it does.
  virtual void on_link_closed(const NodeId& peer, const std::string& reason) = 0;

  /// The peer has closed its connection to us, while ours to it is still up. It may have given us
  /// up, or may only be slow to open its next connection.
  virtual void on_hung_up(const NodeId& /*peer*/) {}

  /// The link to `peer` is still being set up, so the peer has received nothing yet. Repeated more
  /// than once a second, for a few seconds at most. The listener must not call the transport.
  virtual void on_link_delayed(const NodeId& /*peer*/) {}
};

/// One mailbox and one outgoing link per peer.
class Transport {
 public:
  virtual ~Transport() = default;

  /// Begins to deliver. `listener` must live until stop(), or until the transport is destroyed.
  virtual void start(TransportListener& listener) = 0;
  /// Closes everything, as disconnect() does with each link.
  virtual void stop() = 0;

  /// Where peers reach this mailbox, "tcp://ADDRESS:PORT", with an address that they can use.
  virtual std::string endpoint() const = 0;

  /// Opens a link; messages sent before it is established are queued. A link that exists already is
  /// closed and replaced, its unsent messages dropped.
  /// False when `endpoint` is not a usable "tcp://ADDRESS:PORT".
  virtual bool connect(const NodeId& peer, const std::string& endpoint) = 0;
  /// Queues without blocking. Messages to one peer arrive in order or not at all. False when there
  /// is no link to it.
  virtual bool send(const NodeId& peer, Frames frames) = 0;
  /// Bytes that wait to be sent to the peer; 0 without a link.
  virtual std::size_t unsent_bytes(const NodeId& peer) const = 0;
  /// Closes the link. If it is up, messages already sent get 100 ms to leave (GOODBYE needs that).
  /// Messages that wait for a link that is not up, or for a peer that does not read, are dropped.
  virtual void disconnect(const NodeId& peer) = 0;

  /// The IPv4 address that the peer's newest connection to us comes from; empty when there is none.
  /// Valid until the next call.
  virtual std::string_view address_of(const NodeId& peer) const = 0;
};

}  // namespace dockherd::bus
