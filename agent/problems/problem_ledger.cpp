#include "agent/problems/problem_ledger.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

/// A channel that has been removed is owed its messages for ever.
constexpr std::int64_t owed_for_seconds = 86'400;
constexpr std::int64_t flapping_window_seconds = 3'600, flapping_delay_seconds = 120;
constexpr int reports_before_flapping = 3;

bool is_same_problem(const Problem& one, const Problem& other) {
  return one.kind == other.kind && one.subject == other.subject;
}

bool is_same_occurrence(const LedgerEntry& one, const LedgerEntry& other) {
  return one.problem.started == other.problem.started &&
         is_same_problem(one.problem, other.problem);
}

/// Whether `other` is known to have existed after `one` was resolved.
bool ends_before(const LedgerEntry& one, const LedgerEntry& other) {
  return !one.is_open() &&
         one.problem.resolved <= (other.is_open() ? other.updated : other.problem.started);
}

void merge_entry(LedgerEntry& own, const LedgerEntry& other) {
  const std::int64_t started = std::min(own.problem.started, other.problem.started);
  const std::int64_t resolved = std::max(own.problem.resolved, other.problem.resolved);
  if (other.updated > own.updated) own.problem = other.problem;
  own.updated = std::max(own.updated, other.updated);
  if (other.minority_observer.empty()) own.minority_observer.clear();
  own.problem.started = started;
  own.problem.resolved = resolved;
  for (const auto& [channel, state] : other.notified)
    own.notified[channel] = std::max(own.notified[channel], state);
}

/// A host that the majority has lost was itself cut off, so what it has found meanwhile is untrue.
/// A channel that has heard of such a problem must still hear of its end.
void drop_findings_of_lost_hosts(std::vector<LedgerEntry>& entries) {
  std::set<std::string> lost;
  for (const LedgerEntry& entry : entries) {
    if (entry.is_open() && entry.minority_observer.empty() &&
        entry.problem.kind == problem_kinds::host_lost.name)
      lost.insert(entry.problem.subject);
  }
  std::erase_if(entries, [&lost](const LedgerEntry& entry) {
    return entry.is_open() && entry.notified.empty() && lost.contains(entry.minority_observer);
  });
}

}  // namespace

NotifiedAs LedgerEntry::state() const {
  if (!is_open()) return NotifiedAs::resolved;
  if (problem.severity == Severity::hint || !problem.caused_by.empty()) return NotifiedAs::nothing;
  return problem.severity == Severity::error ? NotifiedAs::error : NotifiedAs::warning;
}

bool LedgerEntry::is_due_for(const std::string& channel) const {
  const auto found = notified.find(channel);
  const NotifiedAs heard = found == notified.end() ? NotifiedAs::nothing : found->second;
  return state() > heard && (is_open() || heard != NotifiedAs::nothing);
}

const LedgerEntry* ProblemLedger::find_open(const std::string& id) const {
  const auto found = std::ranges::find_if(entries, [&id](const LedgerEntry& entry) {
    return entry.is_open() && id.starts_with(entry.problem.kind) && entry.problem.id() == id;
  });
  return found == entries.end() ? nullptr : &*found;
}

bool ProblemLedger::is_held_back(const LedgerEntry& entry, const std::string& channel,
                                 std::int64_t wall_now) const {
  if (!entry.is_open() || wall_now - entry.problem.started >= flapping_delay_seconds) return false;
  const auto was_reported_recently = [&](const LedgerEntry& earlier) {
    return !earlier.is_open() && is_same_problem(earlier.problem, entry.problem) &&
           wall_now - earlier.problem.started < flapping_window_seconds &&
           earlier.notified.contains(channel);
  };
  return std::ranges::count_if(entries, was_reported_recently) >= reports_before_flapping;
}

void ProblemLedger::note_sent(const LedgerEntry& sent, const std::string& channel) {
  for (LedgerEntry& entry : entries) {
    if (is_same_occurrence(entry, sent))
      entry.notified[channel] = std::max(entry.notified[channel], sent.state());
  }
}

void ProblemLedger::merge(const ProblemLedger& other) {
  for (const LedgerEntry& theirs : other.entries) {
    auto own =
        std::ranges::find_if(entries, std::bind_front(is_same_occurrence, std::cref(theirs)));
    // Two leaders may have found the same problem at different times.
    if (own == entries.end())
      own = std::ranges::find_if(entries, [&theirs](const LedgerEntry& entry) {
        return is_same_problem(entry.problem, theirs.problem) && !ends_before(entry, theirs) &&
               !ends_before(theirs, entry);
      });
    if (own != entries.end()) {
      merge_entry(*own, theirs);
    } else if (theirs.updated > pruned_until) {
      entries.push_back(theirs);
    }
  }
  drop_findings_of_lost_hosts(entries);
  pruned_until = std::max(pruned_until, other.pruned_until);
  prune();
}

void ProblemLedger::prune() {
  std::vector<std::size_t> resolved;
  std::int64_t latest = 0;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (!entries[i].is_open()) resolved.push_back(i);
    latest = std::max(latest, entries[i].problem.resolved);
  }
  if (resolved.size() <= max_resolved) return;
  std::ranges::stable_sort(resolved, {}, [&](std::size_t i) {
    const LedgerEntry& entry = entries[i];
    const bool is_owed = std::ranges::any_of(
        entry.notified, [&entry](const auto& each) { return entry.is_due_for(each.first); });
    return std::pair(is_owed && latest - entry.problem.resolved < owed_for_seconds,
                     entry.problem.resolved);
  });
  resolved.resize(resolved.size() - max_resolved);
  std::ranges::sort(resolved, std::greater());
  for (const std::size_t i : resolved) {
    pruned_until = std::max(pruned_until, entries[i].problem.resolved);
    entries.erase(entries.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

}  // namespace dockherd::agent
