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
  std::optional<NodeId> leader() const;
  /// Whether this agent leads, and the others have had the time to send their ledgers or to object.
  bool leads() const;
  /// False for an agent of an earlier release, and for one that has just started.
  bool lists_problems(const NodeId& node) const { return candidates_.contains(node); }

  const ProblemLedger& ledger() const { return ledger_; }
  /// For the leader. `change` returns whether it has changed anything.
  void update(const std::function<bool(ProblemLedger&)>& change);

 private:
  Duration reconcile();
  void hand_over();
  Result<void> answer_claim(const NodeId& from, const std::string& hash);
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
  std::set<NodeId> candidates_;
  std::optional<NodeId> handed_to_;
  std::optional<TimePoint> leads_since_;
  bool is_loaded_ = false, has_heard_a_leader_ = false, is_saved_ = true, is_published_ = true;
  TimePoint next_publication_{};
};

}  // namespace dockherd::agent
