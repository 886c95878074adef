// Chooses the agent that finds the herd's problems, and through which agent this one reaches it.
#pragma once

#include "agent/state/herd.hpp"

namespace dockherd::agent {

class ProblemLeader {
 public:
  explicit ProblemLeader(Herd& herd);

  /// The first agent by hostname that lists problems and has run for some seconds. Unlike the
  /// leader of the records it needs no daemon, as it must report that its daemon is down.
  std::optional<NodeId> node() const { return first_candidate(false); }
  /// The agent that gets this one's reports and sends it the ledger. That is the leader, or another
  /// agent while the link to the leader is broken. Nothing on the leader.
  std::optional<NodeId> contact() const;
  /// The agents whose contact this one is.
  const std::set<NodeId>& followers() const { return followers_; }
  /// Whether this agent leads, and the others have had the time to send their ledgers or to object.
  bool is_self() const;
  /// False for an agent of an earlier release, and for one that has just started.
  bool is_candidate(const NodeId& agent) const { return candidates_.contains(agent); }

  /// To be called once a second.
  void update();
  /// Returns whether the contact has changed since the last call. If so, the former one is told.
  bool leave_former_contact();
  void add_follower(const NodeId& agent);

 private:
  std::optional<NodeId> first_candidate(bool only_reachable_peers) const;
  void claim_lead();
  Result<void> answer_claim(const NodeId& from, const std::string& notice);
  Result<void> take_objection(const NodeId& from, const std::string& notice);

  Herd& herd_;
  std::set<NodeId> candidates_, followers_;
  std::optional<NodeId> followed_, objector_;
  std::optional<TimePoint> leads_since_;
  TimePoint objected_until_{};
};

}  // namespace dockherd::agent
