// On the leader: surveys the herd at intervals, keeps the ledger, and has notifications sent.
#pragma once

#include "agent/problems/notifier.hpp"
#include "agent/problems/problem_tracker.hpp"

namespace dockherd::agent {

class ProblemController {
 public:
  using RunSurvey = std::function<asio::awaitable<Survey>(SurveyDepth)>;

  ProblemController(Herd& herd, ProblemBook& book, Notifier& notifier, ControlLoop& loop,
                    RunSurvey survey);

 private:
  Duration reconcile();

  asio::awaitable<Result<void>> survey_and_record(SurveyDepth depth);
  void report_changes(const std::set<std::string>& open_before) const;

  Herd& herd_;
  ProblemBook& book_;
  Notifier& notifier_;
  ControlLoop& loop_;
  RunSurvey survey_;
  ProblemTracker tracker_;
  std::map<SurveyDepth, TimePoint> next_;  // Empty while this agent does not lead.
};

}  // namespace dockherd::agent
