// Finds the arbiter: the agent that decides about something that must be unique or bounded in the
// whole herd, as a container's name, a user's quota, the key of a create.
//
// The arbiter is computed from the subject and the agents that are there (rendezvous hashing). So
// all hosts ask the same one, and no agent decides everything. While agents join or are lost, hosts
// may ask different arbiters for a moment: then each decides by what it knows, as in a split herd.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/state/herd.hpp"
#include "bus/event_bus.hpp"

namespace dockherd::agent {

/// The first arbiter that is not in `left_out`; this host when nobody is left. Subjects of
/// different kinds need different beginnings: "quota ada".
NodeId arbiter_of(const Herd& herd, std::string_view subject,
                  const std::set<NodeId>& left_out = {});

/// All agents but those left out, in the order in which they decide.
std::vector<NodeId> arbiters_of(const Herd& herd, std::string_view subject,
                                const std::set<NodeId>& left_out = {});

/// Whether the host is one of the first `arbiters`.
bool is_arbiter_of(const Herd& herd, std::string_view subject, const NodeId& node,
                   std::size_t arbiters);

struct ArbiterRequest {
  ArbiterRequest(std::string what, std::string encoded_action, Duration timeout)
      : subject(std::move(what)), action(std::move(encoded_action)), answers_in(timeout) {}

  std::string subject;
  std::string action;
  Duration answers_in;
  /// Any other status is no verdict: that agent is stopping, busy or of an older version.
  std::set<int> verdicts = {200, 409};
  /// Called with each arbiter that gave no verdict; it may have granted the claim all the same.
  std::function<void(const NodeId& arbiter)> on_no_verdict = {};
};

struct Verdict {
  NodeId arbiter;                   ///< Who was asked last, and is told how the claim ended.
  std::optional<bus::Reply> reply;  ///< Nothing when no agent has decided.
};

/// Asks the arbiter, and when there is no verdict the next one, limits::arbiters_asked at most.
asio::awaitable<Verdict> ask_arbiter(Herd& herd, ArbiterRequest request);

}  // namespace dockherd::agent
