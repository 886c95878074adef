#include "agent/problems/problem_tracker.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

/// What goes wrong later than this has missed the message about its cause, and gets its own.
constexpr std::int64_t consequences_follow_within_seconds = 30;
/// Causes have ages and sizes in them, and each change is sent to all hosts.
constexpr std::int64_t text_update_interval_seconds = 60;

Duration delay_of(const Problem& problem) {
  return std::chrono::seconds(problem_kind_named(problem.kind).delay_seconds);
}

}  // namespace

void ProblemTracker::note_found(const Survey& survey, TimePoint now) {
  std::erase_if(found_, [&survey](const auto& each) {
    return each.second.depth <= survey.depth && !survey.problems().contains(each.first) &&
           !survey.undecided.contains(each.first);
  });
  for (const auto& [id, problem] : survey.problems()) {
    Found& found = found_.try_emplace(id, Found{problem_kind_named(problem.kind).depth, now, now})
                       .first->second;
    if (!problem.caused_by.empty()) found.independent_since = now;
    found.is_hint = problem.severity == Severity::hint;
    gone_since_.erase(id);
  }
}

bool ProblemTracker::update(const Problem& problem, TimePoint now, std::int64_t wall_now,
                            LedgerEntry& entry) const {
  Problem next = problem;
  next.started = entry.problem.started;
  // When a host returns, its services need some time to start. Only then are they on their own.
  const bool is_independent = problem.caused_by.empty() &&
                              now - found_.at(problem.id()).independent_since >= delay_of(problem);
  next.caused_by = is_independent ? "" : entry.problem.caused_by;
  const bool has_new_text = next.cause != entry.problem.cause ||
                            next.commands != entry.problem.commands ||
                            next.remedy != entry.problem.remedy;
  if (next.severity == entry.problem.severity && next.caused_by == entry.problem.caused_by &&
      (!has_new_text || wall_now - entry.updated < text_update_interval_seconds))
    return false;
  entry.problem = std::move(next);
  entry.updated = std::max(wall_now, entry.updated + 1);
  return true;
}

bool ProblemTracker::resolve_if_gone(const Survey& survey, TimePoint now, std::int64_t wall_now,
                                     LedgerEntry& entry) {
  const std::string id = entry.problem.id();
  const ProblemKind& kind = problem_kind_named(entry.problem.kind);
  if (kind.depth > survey.depth) return false;
  if (survey.unobserved_hosts.contains(entry.problem.host) || survey.undecided.contains(id) ||
      (survey.is_in_minority && kind.scope == ProblemKind::Scope::object)) {
    gone_since_.erase(id);
    return false;
  }
  if (kind.depth == SurveyDepth::quick &&
      now - gone_since_.try_emplace(id, now).first->second < resolved_after)
    return false;
  gone_since_.erase(id);
  entry.updated = std::max(wall_now, entry.updated + 1);
  entry.problem.resolved = entry.updated;
  return true;
}

bool ProblemTracker::apply(const Survey& survey, TimePoint now, std::int64_t wall_now,
                           ProblemLedger& ledger) {
  note_found(survey, now);
  may_be_cut_off_ = survey.may_be_cut_off;
  bool has_changed = false;
  std::map<std::string, std::int64_t> open;  // When each has started.
  for (LedgerEntry& entry : ledger.entries) {
    if (!entry.is_open()) continue;
    const auto found = survey.problems().find(entry.problem.id());
    has_changed |= found == survey.problems().end() ? resolve_if_gone(survey, now, wall_now, entry)
                                                    : update(found->second, now, wall_now, entry);
    if (entry.is_open()) open[entry.problem.id()] = entry.problem.started;
  }
  std::vector<Problem> added;
  for (const auto& [id, problem] : survey.problems()) {
    if (!open.contains(id)) added.push_back(problem);
  }
  sort_problems(added);
  std::stable_partition(added.begin(), added.end(),
                        [](const Problem& each) { return each.caused_by.empty(); });
  for (Problem& problem : added) {
    const Found& found = found_.at(problem.id());
    problem.started =
        wall_now - std::chrono::duration_cast<std::chrono::seconds>(now - found.since).count();
    const auto cause = open.find(problem.caused_by);
    bool is_due = problem.caused_by.empty() ? now - found.independent_since >= delay_of(problem)
                                            : cause != open.end();
    if (cause != open.end() &&
        problem.started - cause->second > consequences_follow_within_seconds) {
      problem.caused_by.clear();
      is_due = now - found.since >= delay_of(problem);
    }
    // These leave room for the problems that are notified.
    const bool is_minor = problem.severity == Severity::hint || !problem.caused_by.empty();
    if (!is_due || open.size() >= ProblemLedger::max_open / (is_minor ? 2 : 1)) continue;
    open[problem.id()] = problem.started;
    ledger.entries.push_back(
        {std::move(problem), wall_now, {}, survey.is_in_minority ? survey.observer : ""});
    has_changed = true;
  }
  ledger.prune();
  return has_changed;
}

bool ProblemTracker::awaits(SurveyDepth depth) const {
  return std::ranges::any_of(found_, [depth](const auto& each) {
    return each.second.depth == depth && !each.second.is_hint;
  });
}

}  // namespace dockherd::agent
