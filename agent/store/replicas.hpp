// The replicas that this host holds, and its votes as an acceptor in Paxos.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/store/local_store.hpp"
#include "agent/store/record.hpp"
#include "base/shared_end.hpp"

namespace dockherd::agent {

class Replicas {
 public:
  Replicas(Herd& herd, const Daemons& daemons);

  /// Returns when the daemon has told what it has.
  asio::awaitable<void> load();
  bool empty() const { return held_.empty(); }
  /// The records that have not changed for that long. Valid until the next co_await.
  std::vector<const Record*> records(Duration unchanged = {}) const;

  /// The steps "promise" and "take". Answers {"yes", "promised", "card"} once the daemon has it.
  asio::awaitable<Result<json>> vote(bool takes, Record record);
  /// Removes the copy if it is no newer than this.
  void drop(const Record& record);
  /// Restores the volumes that a prune has removed, and forgets old removals.
  asio::awaitable<void> tidy();

 private:
  struct Held {
    Replica copy;
    std::int64_t changes = 0, saved = 0;
    bool is_dropped = false;
    TimePoint changed{};
    std::string volume;
    std::vector<std::string> outdated;  // Volumes.
    std::shared_ptr<SharedEnd> writing;
    Result<void> written;
  };

  asio::awaitable<Result<void>> save(std::shared_ptr<Held> held);
  asio::awaitable<void> write(std::shared_ptr<Held> held);
  asio::awaitable<void> remove_outdated(std::shared_ptr<Held> held);
  asio::awaitable<void> restore();

  Herd& herd_;
  LocalStore local_;
  std::map<std::string, std::shared_ptr<Held>> held_;
  // What is wrong with volumes that cannot be read, by the stem of their names. This host does not
  // vote on those records, because it does not know what it has promised.
  std::map<std::string, std::string> unreadable_;
  Stamp highest_erased_;  // The highest promise among the entries that have left held_.
  std::string probed_;    // The key whose volume was looked for last.
  bool is_loaded_ = false;
};

}  // namespace dockherd::agent
