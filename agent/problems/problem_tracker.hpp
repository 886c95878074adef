// Decides when a problem that surveys find is added to the ledger, and when it is resolved. Pure.
#pragma once

#include "agent/problems/problem_ledger.hpp"
#include "base/clock.hpp"

namespace dockherd::agent {

/// The leader's. A new leader starts with an empty one, which only delays its decisions.
class ProblemTracker {
 public:
  /// A problem that returns within this time is still the same one.
  static constexpr std::chrono::seconds resolved_after{10};

  /// Returns whether the ledger has changed. `wall_now`: seconds since 1970.
  bool apply(const Survey& survey, TimePoint now, std::int64_t wall_now, ProblemLedger& ledger);

  /// Whether the last survey that could find this problem has found it.
  bool is_confirmed(const std::string& id) const { return found_.contains(id); }
  /// See Survey.
  bool may_be_cut_off() const { return may_be_cut_off_; }
  /// Whether a survey of this depth is needed to decide about a problem.
  bool awaits(SurveyDepth depth) const;

 private:
  struct Found {
    SurveyDepth depth = SurveyDepth::quick;
    TimePoint since;
    TimePoint independent_since;  // From then on it has not had another problem as its cause.
    bool is_hint = false;
  };

  void note_found(const Survey& survey, TimePoint now);
  bool update(const Problem& problem, TimePoint now, std::int64_t wall_now,
              LedgerEntry& entry) const;
  bool resolve_if_gone(const Survey& survey, TimePoint now, std::int64_t wall_now,
                       LedgerEntry& entry);

  std::map<std::string, Found> found_;  // By id, as is the other.
  std::map<std::string, TimePoint> gone_since_;
  bool may_be_cut_off_ = false;
};

}  // namespace dockherd::agent
