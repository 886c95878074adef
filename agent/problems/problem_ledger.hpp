// The herd's open and recently resolved problems, and which channels have been told of them. Pure.
#pragma once

#include "agent/problems/survey.hpp"

namespace dockherd::agent {

/// What a channel has heard of a problem. It gets a message whenever this grows.
enum class NotifiedAs { nothing, warning, error, resolved };

struct LedgerEntry {
  Problem problem;
  std::int64_t updated = 0;                    ///< Grows with each change of `problem`.
  std::map<std::string, NotifiedAs> notified;  ///< By the channel's id.
  /// The host that has found it, if that host missed most others then. It may have been cut off.
  std::string minority_observer = {};

  bool is_open() const { return problem.resolved == 0; }
  NotifiedAs state() const;
  /// Whether the channel is owed a message. A problem that is over before the channel has heard of
  /// it is not reported: a host that was cut off has taken all others for lost.
  bool is_due_for(const std::string& channel) const;
};
DOCKHERD_JSON_STRUCT(LedgerEntry, problem, updated, notified, minority_observer)

/// It needs no quorum, because the loss of the quorum must be reported too. Both sides of a split
/// keep their own, and merge them afterwards.
struct ProblemLedger {
  static constexpr std::size_t max_open = 1'000, max_resolved = 200;

  std::vector<LedgerEntry> entries;  ///< In the order in which they were added.
  std::int64_t pruned_until = 0;     ///< Problems that were resolved by then may be missing.

  /// The open problem with that id; null if there is none.
  const LedgerEntry* find_open(const std::string& id) const;
  /// A problem that keeps coming and going must last longer before it is reported once more.
  bool is_held_back(const LedgerEntry& entry, const std::string& channel,
                    std::int64_t wall_now) const;
  void note_sent(const LedgerEntry& sent, const std::string& channel);
  void merge(const ProblemLedger& other);
  /// Drops the oldest resolved problems, and last those of which a channel has yet to hear.
  void prune();
};
DOCKHERD_JSON_STRUCT(ProblemLedger, entries, pruned_until)

}  // namespace dockherd::agent
