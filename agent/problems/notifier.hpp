// Sends the notifications that channels are owed, and the heartbeats.
#pragma once

#include "agent/controllers/leader.hpp"
#include "agent/problems/notification.hpp"
#include "agent/problems/problem_book.hpp"
#include "agent/problems/problem_tracker.hpp"
#include "trust/herd_key.hpp"

namespace dockherd::agent {

class Notifier {
 public:
  Notifier(Herd& herd, const Store& store, const Leader& leader, ProblemBook& book,
           ControlLoop& loop, const trust::HerdKeys& keys)
      : herd_(herd), store_(store), leader_(leader), book_(book), loop_(loop), keys_(keys) {}

  /// For the leader. A new problem is reported only while the tracker confirms it.
  void send_due(const ProblemTracker& tracker);
  /// Adds the channels that this agent has failed to reach.
  void check_channels(Survey& survey) const;

  Result<OpenChannel> open(const Record& record) const;
  /// Makes one attempt.
  asio::awaitable<DeliveryOutcome> send(OpenChannel to, Notification message);

 private:
  struct Attempts {
    std::string channel_id;
    std::string error;  // Of the last attempt.
    TimePoint failing_since = {}, next = {};
    bool is_reachable = false;  // It has accepted a connection while this host may be cut off.
    Backoff backoff{std::chrono::seconds(5), std::chrono::minutes(5)};
  };

  std::vector<OpenChannel> channels();
  std::vector<LedgerEntry> due_for(const Channel& channel, const ProblemTracker& tracker) const;
  bool is_for_the_setting(const LedgerEntry& entry) const;
  void note_failure(const Channel& channel, const DeliveryOutcome& outcome);
  asio::awaitable<Result<void>> probe(OpenChannel to);
  asio::awaitable<Result<void>> send_and_note(OpenChannel to, Notification message,
                                              std::vector<LedgerEntry> due);

  Herd& herd_;
  const Store& store_;
  const Leader& leader_;
  ProblemBook& book_;
  ControlLoop& loop_;
  const trust::HerdKeys& keys_;
  std::map<std::string, Attempts> attempts_;  // By the channel's name.
  bool was_cut_off_ = false;
};

}  // namespace dockherd::agent
