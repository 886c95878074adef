// What one look at the herd has found. Pure.
#pragma once

#include <map>
#include <set>

#include "agent/problems/problem_kinds.hpp"
#include "model/problem.hpp"

namespace dockherd::agent {

using model::Problem;
using model::Severity;

inline std::string problem_id(const ProblemKind& kind, const std::string& subject) {
  return std::string(kind.name) + " " + subject;
}

Problem make_problem(const ProblemKind& kind, std::string subject, Severity severity,
                     std::string cause, std::string remedy, std::vector<std::string> commands = {});

/// "h1, h2, h3, h4, h5 and 7 more"
std::string abridged_list(const std::vector<std::string>& names);

class Survey {
 public:
  /// Returns the stored problem. Of two with the same id, the first one stays.
  Problem& add(Problem problem);
  /// Notes a check that has passed. It is left out if its area has a problem.
  void pass(std::string area, std::string text);

  const std::map<std::string, Problem>& problems() const { return problems_; }  ///< By id.
  /// The id of that problem; empty if it was not found.
  std::string find(const ProblemKind& kind, const std::string& subject) const;
  /// The id of the problem that keeps the host from running containers; empty if there is none.
  std::string outage_of(const std::string& host) const;
  /// The same for any host.
  std::string any_outage() const;
  model::ProblemList list() const;

  std::string observer;  ///< The host that makes the survey.
  SurveyDepth depth = SurveyDepth::quick;
  /// The hosts that are up but are no peers of the observer, each with the id of a broken link.
  std::map<std::string, std::string> hidden_hosts;
  /// Hosts that are away, or whose agent has just started. Their earlier problems may still exist.
  std::set<std::string> unobserved_hosts;
  /// The ids of problems that may or may not be over. They stay as they are, open or not.
  std::set<std::string> undecided;
  bool is_in_minority = false;  ///< Most hosts are away, so this agent may lack some records.
  bool may_be_cut_off = false;  ///< At least half of the hosts are away without a goodbye.

 private:
  std::map<std::string, Problem> problems_;
  std::vector<model::PassedCheck> passed_;
};

/// The most severe first, and causes before their consequences.
void sort_problems(std::vector<Problem>& problems);

}  // namespace dockherd::agent
