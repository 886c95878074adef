// The replicas that this host holds, and its votes as an acceptor in Paxos.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/store/disk_watcher.hpp"
#include "agent/store/tombstones.hpp"
#include "base/shared_end.hpp"

namespace dockherd::agent {

class Replicas {
 public:
  Replicas(Herd& herd, LocalStore& local, DiskWatcher& disk, const Tombstones& tombstones)
      : herd_(herd), local_(local), disk_(disk), tombstones_(tombstones) {}

  asio::awaitable<void> load();
  bool can_vote() const {
    return is_loaded_ && (local_.has_database() || herd_.own_status().daemon_up);
  }
  bool empty() const { return held_.empty(); }
  /// The records that have not changed for that long, without their bodies. Valid until the next
  /// co_await.
  std::vector<const Record*> records(Duration unchanged = {}) const;
  /// Like records(), but only a new version counts as a change, and a promise does not.
  std::vector<const Record*> versions_older_than(Duration age) const;
  /// Null if this host has no copy. Without its body, and valid until the next co_await.
  const Record* find(const std::string& key) const;
  /// The same with its body. This host must have a copy.
  Record whole(const std::string& key) const { return held_.at(key)->unpacked().record; }
  /// See RecordVote::is_reliable. A copy becomes reliable when a writer stores it.
  bool is_reliable(const std::string& key) const;

  /// The steps "promise" and "take". Answers with a RecordVote once the outcome is on disk.
  asio::awaitable<Result<json>> vote(bool takes, Record record);
  /// Stores an acknowledged version that this host has missed or lost.
  void catch_up(const Record& record);
  /// The copy is unreliable until it is written again.
  void distrust(const std::string& key);
  /// Removes the copy if it is no newer than this.
  void drop(const Record& record);
  /// Repeats failed writes, restores pruned labels, and drops promises that led to no record.
  asio::awaitable<void> tidy();

 private:
  struct Held {
    /// Moves the body out of `copy`. As parsed JSON it takes several times the memory.
    void pack();
    Replica unpacked() const;
    /// Call this before `winner` replaces or removes the copy.
    void note_conflict(const Record& winner);

    Replica copy;
    std::vector<std::uint8_t> body;  // As CBOR.
    std::vector<Record> displaced;   // Lost a conflict, and must be saved before `copy` is.
    std::int64_t changes = 0, saved = 0, drops = 0;
    bool is_dropped = false;
    TimePoint changed{}, version_changed{};
    bool was_taken = false;                     // Since this agent's start.
    std::string name;                           // In the local store.
    std::map<std::string, TimePoint> outdated;  // Earlier names, and when to remove each.
    TimePoint next_fallback{};                  // See retire_label().
    std::shared_ptr<SharedEnd> writing;
    Result<void> written;
  };

  std::shared_ptr<Held> hold(const std::string& key);
  void retire_label(Held& held, const std::string& name);
  void begin_write(const std::shared_ptr<Held>& held);
  asio::awaitable<Result<void>> save(std::shared_ptr<Held> held);
  asio::awaitable<Result<void>> save_displaced(std::shared_ptr<Held> held);
  asio::awaitable<void> write(std::shared_ptr<Held> held);
  asio::awaitable<void> remove_outdated(std::shared_ptr<Held> held);
  asio::awaitable<void> erase(std::shared_ptr<Held> held, std::string name);
  asio::awaitable<void> restore_pruned();

  Herd& herd_;
  LocalStore& local_;
  DiskWatcher& disk_;
  const Tombstones& tombstones_;
  std::map<std::string, std::shared_ptr<Held>> held_;
  std::string probed_;  // The key whose volume was looked for last.
  bool is_loaded_ = false;
};

}  // namespace dockherd::agent
