// This agent's copy of the problem ledger, and which agent leads. The leader writes the ledger and
// sends it to all others, who store it and hand it to the next leader.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/problems/problem_ledger.hpp"
#include "agent/store/local_store.hpp"

namespace dockherd::agent {

class ProblemBook {
 public:
  ProblemBook(Herd& herd, LocalStore& local, ControlLoop& loop);

  /// The first agent by hostname that lists problems and has run for some seconds. Unlike the
  /// leader of the records it needs no daemon, as it must report that its daemon is down.
  std::optional<NodeId> leader() const { return first_candidate(false); }
  /// The agent that gets this one's reports and sends it the ledger. That is the leader, or another
  /// agent while the link to the leader is broken. Nothing on the leader.
  std::optional<NodeId> contact() const;
  /// The agents whose contact this one is.
  const std::set<NodeId>& followers() const { return followers_; }
  /// Whether this agent leads, and the others have had the time to send their ledgers or to object.
  bool leads() const;
  /// False for an agent of an earlier release, and for one that has just started.
  bool lists_problems(const NodeId& node) const { return candidates_.contains(node); }

  const ProblemLedger& ledger() const { return ledger_; }
  /// For the leader. `change` returns whether it has changed anything.
  void update(const std::function<bool(ProblemLedger&)>& change);

 private:
  Duration reconcile();
  std::optional<NodeId> first_candidate(bool only_reachable_peers) const;
  void hand_over();
  void claim_lead();
  Result<void> answer_claim(const NodeId& from, const std::string& notice);
  Result<void> take_objection(const NodeId& from, const std::string& notice);
  void publish();
  Result<void> take_from_leader(const NodeId& from, const std::string& notice);
  Result<void> take_from_follower(const NodeId& from, const std::string& notice);
  asio::awaitable<Result<void>> load();
  asio::awaitable<Result<void>> save();

  Herd& herd_;
  LocalStore& local_;
  ControlLoop& loop_;
  ProblemLedger ledger_;
  std::set<NodeId> candidates_, followers_;
  std::optional<NodeId> followed_, handed_to_, objector_;
  std::optional<TimePoint> leads_since_;
  bool is_loaded_ = false, has_heard_a_leader_ = false, is_saved_ = true, is_published_ = true;
  TimePoint next_publication_{}, objected_until_{};
};

}  // namespace dockherd::agent
