// Sends the notifications that channels are owed, and the heartbeats.
#pragma once

#include "agent/controllers/leader.hpp"
#include "agent/problems/notification.hpp"
#include "agent/problems/problem_book.hpp"
#include "trust/herd_key.hpp"

namespace dockherd::agent {

class Notifier {
 public:
  Notifier(Herd& herd, const Store& store, const Leader& leader, ProblemBook& book,
           ControlLoop& loop, const trust::HerdKeys& keys)
      : herd_(herd), store_(store), leader_(leader), book_(book), loop_(loop), keys_(keys) {}

  /// For the leader. A new problem is reported only while it `is_confirmed`.
  void send_due(const std::function<bool(const std::string& id)>& is_confirmed);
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
    Backoff backoff{std::chrono::seconds(5), std::chrono::minutes(5)};
  };

  std::vector<OpenChannel> channels();
  std::vector<LedgerEntry> due_for(
      const Channel& channel, const std::function<bool(const std::string&)>& is_confirmed) const;
  bool is_for_the_setting(const LedgerEntry& entry) const;
  asio::awaitable<Result<void>> send_and_note(OpenChannel to, Notification message,
                                              std::vector<LedgerEntry> due);

  Herd& herd_;
  const Store& store_;
  const Leader& leader_;
  ProblemBook& book_;
  ControlLoop& loop_;
  const trust::HerdKeys& keys_;
  std::map<std::string, Attempts> attempts_;  // By the channel's name.
};

}  // namespace dockherd::agent
