#include "agent/problems/survey.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_cause_bytes = 1'500, max_listed_names = 5;
constexpr ProblemKind outage_kinds[] = {problem_kinds::host_lost, problem_kinds::host_missing,
                                        problem_kinds::docker_down};

}  // namespace

Problem make_problem(const ProblemKind& kind, std::string subject, Severity severity,
                     std::string cause, std::string remedy, std::vector<std::string> commands) {
  Problem problem;
  problem.kind = kind.name;
  problem.area = kind.area;
  problem.subject = std::move(subject);
  problem.severity = severity;
  problem.cause =
      cause.size() > max_cause_bytes ? shortened(cause, max_cause_bytes) : std::move(cause);
  problem.remedy = std::move(remedy);
  problem.commands = std::move(commands);
  return problem;
}

std::string abridged_list(const std::vector<std::string>& names) {
  if (names.size() <= max_listed_names) return join(names);
  const std::vector<std::string> first(names.begin(), names.begin() + max_listed_names);
  return join(first) + " and " + std::to_string(names.size() - max_listed_names) + " more";
}

Problem& Survey::add(Problem problem) {
  std::string id = problem.id();
  return problems_.try_emplace(std::move(id), std::move(problem)).first->second;
}

void Survey::pass(std::string area, std::string text) {
  passed_.push_back({std::move(area), std::move(text)});
}

std::string Survey::find(const ProblemKind& kind, const std::string& subject) const {
  std::string id = problem_id(kind, subject);
  return problems_.contains(id) ? id : "";
}

std::string Survey::outage_of(const std::string& host) const {
  for (const ProblemKind& kind : outage_kinds) {
    if (std::string id = find(kind, host); !id.empty()) return id;
  }
  return hidden_hosts.contains(host) ? hidden_hosts.at(host) : "";
}

std::string Survey::any_outage() const {
  for (const ProblemKind& kind : outage_kinds) {
    const auto first = problems_.lower_bound(problem_id(kind, ""));
    if (first != problems_.end() && first->second.kind == kind.name) return first->first;
  }
  return hidden_hosts.empty() ? "" : hidden_hosts.begin()->second;
}

model::ProblemList Survey::list() const {
  model::ProblemList list{{}, passed_};
  std::set<std::string> failed_areas;
  for (const auto& [id, problem] : problems_) {
    list.problems.push_back(problem);
    failed_areas.insert(problem.area);
  }
  std::erase_if(list.passed, [&](const auto& check) { return failed_areas.contains(check.area); });
  sort_problems(list.problems);
  return list;
}

void sort_problems(std::vector<Problem>& problems) {
  std::ranges::stable_sort(problems, std::greater(), [](const Problem& problem) {
    return std::tuple(problem.resolved == 0, problem.resolved, problem.severity,
                      problem.caused_by.empty());
  });
}

}  // namespace dockherd::agent
