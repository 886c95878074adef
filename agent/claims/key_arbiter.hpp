// Who decides the keys of creates, and what an arbiter remembers of them. See create_keys.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/actions/actions.hpp"
#include "agent/actions/replies.hpp"
#include "agent/state/herd.hpp"
#include "agent/state/notice_codec.hpp"

namespace dockherd::agent {

/// Notice to an arbiter of a key: {"key","token"} and "given" (host by item, empty where it
/// certainly was not created), or "ended": true. Without "token": what another arbiter remembers.
inline constexpr std::string_view topic_key = "create-key";

/// How many arbiters have to let a request pass.
inline constexpr std::size_t arbiters_of_a_key = 2;

/// All agents but those left out, in the order in which they decide this key.
std::vector<NodeId> key_arbiters(const Herd& herd, const std::string& key,
                                 const std::set<NodeId>& left_out = {});

/// One of the two agents that let only one request under a key go on at a time, and that
/// know for an hour to which host each container was given. Bounded by limits::create_keys.
class KeyArbiter {
 public:
  explicit KeyArbiter(Herd& herd) : herd_(herd) {}

  /// Lets a request pass, or answers 409 while another goes on.
  ActionReply decide(const NodeId& from, const ClaimKeyAction& action);
  Result<void> noted(const NodeId& from, const std::string& notice);
  /// An agent has joined, or has lost what it was told: tells it what is known here of the keys
  /// that it decides.
  void tell(const NodeId& peer);
  /// An agent is gone: tells those that decide in its place what is known here.
  void on_lost(const NodeId& peer);

 private:
  struct Entry {
    NodeId from;
    std::string token;  ///< Empty: no request goes on.
    KeyPlaces given;
    TimePoint until;  ///< Remembered until then, an hour from the last news of `given`.
    TimePoint lease;  ///< The request counts as running until then; its notices extend this.
  };

  bool is_arbiter(const std::string& key, const NodeId& node) const;
  Result<void> remember(const std::string& key, KeyPlaces places);
  void hand_on(const std::string& key, const Entry& entry, const NodeId& arbiter);
  bool make_room();

  Herd& herd_;
  std::map<std::string, Entry> entries_;
};

}  // namespace dockherd::agent
