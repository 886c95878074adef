#include "agent/problems/problem_controller.hpp"

#include "agent/store/agent_steps.hpp"
#include "model/history.hpp"

namespace dockherd::agent {

namespace {

using std::chrono::seconds, std::chrono::minutes, std::chrono::hours;

constexpr std::chrono::milliseconds max_wake_up_jitter{500};

struct SurveySchedule {
  SurveyDepth depth;
  Duration first, usual;
  Duration while_needed;  ///< While a problem of this depth is about to be listed, or is open.
};
constexpr SurveySchedule survey_schedules[] = {
    {SurveyDepth::quick, seconds(0), seconds(2), seconds(2)},
    {SurveyDepth::daemons, minutes(1), minutes(5), minutes(1)},
    {SurveyDepth::sizes, hours(1), hours(24), minutes(30)}};

std::set<std::string> open_problems_in(const ProblemLedger& ledger) {
  std::set<std::string> ids;
  for (const LedgerEntry& entry : ledger.entries) {
    if (entry.is_open()) ids.insert(entry.problem.id());
  }
  return ids;
}

model::TimelineEvent problem_event(const Problem& problem) {
  model::TimelineEvent event;
  event.is_bad = problem.resolved == 0;
  event.id =
      problem.id() + (event.is_bad ? "/started/" : "/resolved/") + std::to_string(problem.started);
  if (event.is_bad) event.time = problem.started * 1'000;
  event.kind = "problem";
  event.text = event.is_bad ? problem.cause : "resolved: " + problem.cause;
  event.project = problem.project;
  event.owner = problem.owner;
  event.is_for_all = problem_kind_named(problem.kind).scope == ProblemKind::Scope::herd;
  return event;
}

}  // namespace

ProblemController::ProblemController(Herd& herd, ProblemBook& book, Notifier& notifier,
                                     ControlLoop& loop, RunSurvey survey)
    : herd_(herd), book_(book), notifier_(notifier), loop_(loop), survey_(std::move(survey)) {
  loop.add("problems", [this] { return reconcile(); });
}

Duration ProblemController::reconcile() {
  if (!book_.leader().is_self()) {
    next_.clear();
    tracker_ = {};
    return seconds(1);
  }
  const TimePoint now = herd_.clock.now();
  for (const SurveySchedule& schedule : survey_schedules) {
    TimePoint& next = next_.try_emplace(schedule.depth, now + schedule.first).first->second;
    // A deep survey can take many seconds, and must not hold up the quick ones.
    const std::string key = "survey/" + std::to_string(static_cast<int>(schedule.depth));
    if (now + max_wake_up_jitter < next || !loop_.is_free(key)) continue;
    next = now + schedule.usual;
    loop_.begin(key, survey_and_record(schedule.depth));
  }
  notifier_.send_due(tracker_);
  return seconds(1);
}

asio::awaitable<Result<void>> ProblemController::survey_and_record(SurveyDepth depth) {
  Survey survey = co_await survey_(depth);
  if (!book_.leader().is_self() || !next_.contains(depth)) co_return Result<void>();
  notifier_.check_channels(survey);
  const TimePoint now = herd_.clock.now();
  const std::set<std::string> before = open_problems_in(book_.ledger());
  book_.update([&](ProblemLedger& ledger) {
    return tracker_.apply(survey, now, wall_seconds(herd_), ledger);
  });
  report_changes(before);
  for (const SurveySchedule& schedule : survey_schedules) {
    if (schedule.depth == depth && tracker_.awaits(depth))
      next_[depth] = std::min(next_[depth], now + schedule.while_needed);
  }
  co_return Result<void>();
}

void ProblemController::report_changes(const std::set<std::string>& open_before) const {
  std::map<std::string, const LedgerEntry*> latest;
  for (const LedgerEntry& entry : book_.ledger().entries) {
    const LedgerEntry*& known = latest[entry.problem.id()];
    if (known == nullptr || !known->is_open()) known = &entry;
  }
  for (const auto& [id, entry] : latest) {
    if (entry->is_open() == open_before.contains(id)) continue;
    herd_.log->info("a problem {} id={}", entry->is_open() ? "has started" : "is resolved",
                    loggable(id, 300));
    if (entry->problem.severity == Severity::hint) continue;
    // What a minority has found enters the timeline only when it has proved to be true.
    if (!entry->minority_observer.empty()) {
      if (entry->is_open()) continue;
      Problem at_its_start = entry->problem;
      at_its_start.resolved = 0;
      herd_.events.happened.emit(problem_event(at_its_start));
    }
    herd_.events.happened.emit(problem_event(entry->problem));
  }
}

}  // namespace dockherd::agent
