// Who is a peer: the sessions of ZRE (RFC 36) as deployed peers keep them. Pure: events and the
// time go in, actions come out. Must not know sockets, requests or actions.
//
// A peer is waiting (no link; dialled when due), greeting (linked, our HELLO sent), ready (its
// HELLO came: it is in), or departed (said GOODBYE; sightings still on their way are ignored).
// Two kinds are no peers: held (its HELLO names the endpoint of a ready peer, which is probed
// first: a HELLO alone takes nobody's place) and refused (an agent of another herd; our HELLO is
// sent to it once, without our groups, so that it refuses us, too, instead of dialling for ever).
//
// HELLO is the first message on every link and has sequence number 1. A HELLO from a ready peer
// means that it began a new session: we report it as lost and as joined, and send a HELLO back on a
// new link. Two sides that each take the other's answer for a new session would do so for ever.
// Therefore no HELLO goes back when ours still waits for its answer, or when one went back lately
// (`fresh_hello`). A PING then shows whether the peer knows us; only if not, we introduce ourselves
// again.
//
// Sequence numbers go back to 0 after 65535, but with Pyre and zyre.js after 65534. We learn how a
// foreign peer counts when its own numbers, or its answers, get that far. As long as we do not
// know, we send it a HELLO on the same link before our numbers get there, so that nothing is lost
// (count_again).
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "bus/address_table.hpp"
#include "bus/liveness.hpp"
#include "bus/peer_info.hpp"
#include "bus/transport.hpp"
#include "bus/zre_codec.hpp"

namespace dockherd::bus {

/// For the transport, in this order. A link is named by the id that it was opened for. That is the
/// peer's own id, unless the peer was restarted and we reached it by a link to its predecessor.
struct Connect {
  NodeId link;
  std::string endpoint;
};
struct Disconnect {
  NodeId link;
};
struct Send {
  NodeId link;
  Frames frames;
};

/// For the listener.
struct PeerJoined {
  PeerInfo peer;  ///< The groups of its HELLO are in addresses() already.
};
struct PeerLost {
  PeerInfo peer;  ///< Its groups have left addresses() already.
  std::string reason;
};
/// Somebody is not accepted as a peer. Reported once for each.
struct PeerRefused {
  PeerInfo peer;  ///< As it calls itself.
  std::string reason;
  bool suspicious = false;  ///< Something is wrong in the network; else this is normal.
};
/// The peer stays, but it may have begun a new session with us: it has a new link, and may never
/// have received what was sent by the old one.
struct SessionRenewed {
  PeerInfo peer;
};
struct WhisperReceived {
  NodeId from;
  std::string text;  ///< The first content frame; the others are dropped.
};
struct ShoutReceived {
  NodeId from;
  std::string group;
  std::string text;
};
using MembershipAction = std::variant<Connect, Disconnect, Send, PeerJoined, PeerLost, PeerRefused,
                                      SessionRenewed, WhisperReceived, ShoutReceived>;

struct MembershipSettings {
  NodeId id;
  std::string name;
  std::string endpoint;  ///< Our own mailbox.
  std::string herd;
  std::map<std::string, std::string> headers;  ///< Besides header_herd.
  LivenessSettings liveness;
};

/// The least time between two dials of the same peer, however often it calls or hangs up.
inline constexpr std::chrono::milliseconds shortest_dial_pause{500};

/// The first sequence number that not all peers use: some continue with 0 instead.
inline constexpr std::uint16_t early_wrap = 65'535;

/// Ids of strangers; the oldest are forgotten when there are too many.
class RememberedIds {
 public:
  /// False when it is there already.
  bool insert(const NodeId& id);
  bool contains(const NodeId& id) const { return ids_.contains(id); }

 private:
  std::set<NodeId> ids_;
  std::deque<NodeId> order_;
};

/// Decides who is a peer of this node, what is sent to it and when it is lost. Nothing
/// else decides that. Owner: EventBus.
/// After each call, carry out take_actions() in order, and call tick() at next_deadline().
class Membership {
 public:
  Membership(MembershipSettings settings, std::uint64_t seed);

  // Events.
  void sighting(const NodeId& peer, const std::string& endpoint, TimePoint now);
  void departure_hint(const NodeId& peer, TimePoint now);
  /// `sender_address`: the IPv4 address that it came from, as far as known.
  void message(const NodeId& from, Frames frames, TimePoint now,
               std::string_view sender_address = {});
  void link_closed(const NodeId& link, const std::string& reason, TimePoint now);
  /// The peer has closed its own connection to us, and ours to it stands: perhaps it has given us
  /// up, perhaps it is only slow to open the next.
  void hung_up(const NodeId& peer, TimePoint now);
  /// The link is still being set up. This only postpones deadlines, and causes no actions.
  void link_delayed(const NodeId& link, TimePoint now);
  void tick(TimePoint now);
  /// The peer let a request pass its deadline: probe it.
  void doubt(const NodeId& peer, TimePoint now);

  // Commands.
  void check_link(const NodeId& peer, TimePoint now);
  void join(const std::string& group);
  void leave(const std::string& group);
  /// One content frame to a ready peer; false when `to` is none.
  bool whisper(const NodeId& to, std::string text);
  /// GOODBYE to all. Afterwards there are no peers, and events do nothing.
  void goodbye();

  std::vector<MembershipAction> take_actions() { return std::exchange(actions_, {}); }
  TimePoint next_deadline() const;

  std::optional<PeerInfo> peer(const NodeId& id) const;
  /// Ready peers, by id.
  std::vector<PeerInfo> peers() const;
  std::vector<NodeId> agents() const;
  bool is_ready(const NodeId& id) const;
  bool is_agent(const NodeId& id) const;
  bool is_silent(const NodeId& id, TimePoint now) const { return liveness_.is_silent(id, now); }
  const AddressTable& addresses() const { return addresses_; }
  /// Messages that were dropped because they break the protocol.
  std::uint64_t malformed() const { return malformed_; }

 private:
  enum class State { waiting, greeting, ready, departed, held, refused };
  /// After which sequence number a peer continues with 0: 65534 (early) or 65535 (late, all
  /// agents).
  enum class Wrap { unknown, early, late };

  struct Peer {
    State state = State::waiting;
    PeerInfo info;
    NodeId link;
    std::uint16_t sent = 0;      ///< Sequence number of our last message.
    std::uint16_t expected = 0;  ///< Sequence number of its next one.
    Wrap wrap = Wrap::unknown;
    unsigned counted_again = 0;  ///< HELLOs of count_again() that it has not answered by its own.
    unsigned pings = 0;          ///< That it has not answered.
    TimePoint due;               ///< To dial, to give up the greeting, to check, to forget.
    bool has_due = false;
    std::optional<TimePoint> hello_sent;
    bool hello_unanswered = false;        ///< Ours was not an answer itself, and got none yet.
    std::optional<TimePoint> renewed_at;  ///< Last HELLO that went back to a ready peer.
    TimePoint slow_answer_by;  ///< On a slow link, its answer to our HELLO may take until then.
    TimePoint lost_at;
    TimePoint forget_at;  ///< Not dialled any more from then on.
    unsigned attempts = 0;
    bool was_ready = false;
    int checks = 0;    ///< PINGs out that are to show whether it knows us; 0 when not checking.
    NodeId incumbent;  ///< Held: who is ready at its endpoint.
    std::vector<Frames> kept;  ///< Held: its HELLO and what followed.
  };
  using Peers = std::map<NodeId, Peer>;
  enum class After { dial, wait, forget, depart };
  struct Refusal {
    std::string reason;
    bool suspicious = false;
  };

  void allow_for_stall(TimePoint now);
  Duration answer_time(Duration at_least) const;
  bool is_fresh(const std::optional<TimePoint>& hello, TimePoint now) const;
  void on_hello(const NodeId& from, const ZreMessage& hello, TimePoint now);
  void on_sequenced(Peers::iterator it, const ZreMessage& message, Frames& frames, TimePoint now);
  void on_group_change(Peers::iterator it, const ZreMessage& message);
  void on_whisper(Peers::iterator it, Frames& frames, TimePoint now);
  void on_stranger(Peers::iterator it, TimePoint now);
  std::optional<Refusal> refusal_of(const ZreMessage& hello) const;
  void refuse(const NodeId& id, const ZreMessage& hello, Refusal refusal, TimePoint now);
  void remark(const NodeId& id, const ZreMessage& hello, std::string reason);
  std::optional<NodeId> ready_at(const std::string& endpoint, const NodeId& except) const;
  void hold(const NodeId& id, const NodeId& incumbent, const ZreMessage& hello, TimePoint now);
  void keep(Peers::iterator it, Frames frames);
  void turn_away_from(const NodeId& incumbent);
  void settle_held(TimePoint now);
  Peers::iterator slot_for(const NodeId& id, const std::string& endpoint, TimePoint now);
  void replace_predecessor(const NodeId& id, const std::string& endpoint, TimePoint now);
  void take_over_link(Peers::iterator from, const NodeId& to);
  static bool in_sequence(Peer& peer, std::uint16_t sequence);
  static void note_answer(Peer& peer);
  void become_ready(Peers::iterator it, const ZreMessage& hello, TimePoint now);
  void renew(Peers::iterator it, const ZreMessage& hello, TimePoint now);
  void go_on(Peers::iterator it, const ZreMessage& hello, TimePoint now);
  void introduce(Peers::iterator it, TimePoint now);
  void introduce_again(Peers::iterator it, TimePoint now);
  void dial(Peers::iterator it, TimePoint now);
  void wait_for_answer(Peers::iterator it, TimePoint now);
  void check(Peers::iterator it, TimePoint now);
  void end_session(Peers::iterator it, std::string reason);
  static After after_break(const Peer& peer, TimePoint now);
  void lose(Peers::iterator it, std::string reason, After after, TimePoint now);
  void wait_to_dial(Peers::iterator it, TimePoint now);
  void erase(Peers::iterator it);
  void on_due(Peers::iterator it, TimePoint now);
  ZreMessage own_hello(const Peer& peer) const;
  void send(Peer& peer, ZreMessage message, std::optional<std::string> content = std::nullopt);
  void count_again(Peer& peer);
  void use_silence(Peer& peer);
  void tell_groups(ZreKind kind, const std::string& group);
  void set_due(Peers::iterator it, TimePoint due);
  void drop_due(Peers::iterator it);
  void apply_liveness(TimePoint now);
  Peers::iterator by_link(const NodeId& link);

  MembershipSettings settings_;
  Liveness liveness_;
  AddressTable addresses_;
  Peers peers_;
  std::size_t ready_ = 0;
  std::set<std::pair<TimePoint, NodeId>> dues_;
  std::map<NodeId, NodeId> taken_over_;  // link -> peer, where the two differ.
  RememberedIds refused_;                // Agents of other herds or protocols.
  RememberedIds remarked_;               // Those with an endpoint that is not theirs.
  std::set<NodeId> held_;                // In state held.
  std::uint8_t status_ = 0;
  TimePoint last_turn_ = TimePoint::min();  // When an event came last.
  bool closed_ = false;
  std::uint64_t malformed_ = 0;
  std::vector<MembershipAction> actions_;
};

}  // namespace dockherd::bus
