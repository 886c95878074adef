// Logs of several containers in the order of their times. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "cli/streams/log_entries.hpp"

namespace dockherd::cli {

/// Holds an entry back until every other container has logged something later, or has
/// ended, or until the entry has waited long enough. Each container's own entries stay in their
/// order.
class LogOrder {
 public:
  using Time = std::chrono::steady_clock::time_point;

  struct Placed {
    std::size_t container = 0;
    LogEntry entry;
  };

  /// `patience`: how long an entry waits at most; nothing: for as long as it takes.
  LogOrder(std::size_t containers, std::optional<std::chrono::milliseconds> patience)
      : told_until_(containers, 0), ended_(containers, false), adaptive_timeout_(patience) {}

  void add(std::size_t container, std::vector<LogEntry> entries, Time now);
  /// For a container that starts later, or again. It may be one more than there were.
  void reopen(std::size_t container) {
    told_until_.resize(std::max(told_until_.size(), container + 1));
    ended_.resize(told_until_.size());
    ended_[container] = false;
  }
  /// The container has no entries before that time.
  void begins_at(std::size_t container, std::int64_t nano) { told_until_[container] = nano - 1; }
  void end(std::size_t container) { ended_[container] = true; }

  /// The entries that need not wait any longer.
  std::vector<Placed> take(Time now);
  /// Whether some are held back.
  bool holds() const { return !held_.empty(); }

 private:
  struct Held {
    Placed placed;
    Time since;
  };

  std::int64_t all_told_until() const;

  std::vector<std::int64_t> told_until_;  ///< By container, in nanoseconds since 1970.
  std::vector<bool> ended_;
  std::optional<std::chrono::milliseconds> adaptive_timeout_;
  std::multimap<std::int64_t, Held> held_;
  std::size_t held_bytes_ = 0;
};

}  // namespace dockherd::cli
