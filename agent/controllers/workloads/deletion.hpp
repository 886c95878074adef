// The keeper hands out tasks and brings clusters up. It is the agent of the first host by name, and
// knows nothing that is not in the cards: so the next one goes on at once, and two at a time do no
// harm.
#pragma once

#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "agent/controllers/workloads/work_parts.hpp"

namespace dockherd::agent {

/// A new agent has met the others, and heard of their cards, by then.
inline constexpr std::chrono::seconds cards_known_after{2};

/// Runs one chore at a time for each card. One thread only.
class Keeper {
 public:
  explicit Keeper(const WorkParts& parts) : parts_(parts), news_(parts.herd.tasks.executor()) {
    parts.cards.subscribe(news_);
  }

  std::string host() const;
  bool is_here() const;
  /// Woken when there may be something to do.
  Wakeup& news() { return news_; }

  /// No chore is under way for the key, or has just failed.
  bool is_free(const std::string& key) const { return !busy_.contains(key); }
  /// Drops the chore unless the key is free.
  void begin(const std::string& key, asio::awaitable<Result<void>> chore,
             Duration rest_after_failure = std::chrono::milliseconds(300));
  /// Whether this agent may act on that version. Else it writes the card anew, to see whether there
  /// is a later one.
  bool is_sure_of(const Card& card);

  /// Settles versions in doubt, replaces hosts that stay away, and clears what was deleted.
  void look_after_cards();

 private:
  asio::awaitable<void> carry_out(std::string key, asio::awaitable<Result<void>> chore,
                                  Duration rest);
  void rewrite(const std::string& key);
  asio::awaitable<Result<void>> clear(CardTable::Version card);

  const WorkParts& parts_;
  Wakeup news_;
  std::set<std::string> busy_;
  std::size_t under_way_ = 0;
};

/// Marks a job or a cluster as deleted.
asio::awaitable<Result<void>> begin_deletion(const WorkParts& parts, CardTable::Version card);
/// The same, and waits until the hosts that are there are cleared. Answers {"waits_for": [HOST]}.
asio::awaitable<Result<json>> delete_work(const WorkParts& parts, CardTable::Version card);
/// The hosts that may have something of it and are away.
std::vector<std::string> hosts_away(const WorkParts& parts, const Work& work);

}  // namespace dockherd::agent
