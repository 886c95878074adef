// This agent's copy of the problem ledger. The leader writes the ledger and sends it to all others,
// who store it and hand it to the next leader.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/problems/problem_leader.hpp"
#include "agent/problems/problem_ledger.hpp"
#include "agent/store/local_store.hpp"

namespace dockherd::agent {

class ProblemBook {
 public:
  ProblemBook(Herd& herd, LocalStore& local, ControlLoop& loop);

  const ProblemLeader& leader() const { return leader_; }
  const ProblemLedger& ledger() const { return ledger_; }
  /// For the leader. `change` returns whether it has changed anything.
  void update(const std::function<bool(ProblemLedger&)>& change);

 private:
  Duration reconcile();
  void hand_over();
  void publish();
  Result<void> take_from_leader(const NodeId& from, const std::string& notice);
  Result<void> take_from_follower(const NodeId& from, const std::string& notice);
  asio::awaitable<Result<void>> load();
  asio::awaitable<Result<void>> save();

  Herd& herd_;
  LocalStore& local_;
  ControlLoop& loop_;
  ProblemLeader leader_;
  ProblemLedger ledger_;
  std::optional<NodeId> handed_to_;
  bool is_loaded_ = false, has_heard_a_leader_ = false, is_saved_ = true, is_published_ = true;
  TimePoint next_publication_{};
};

}  // namespace dockherd::agent
