#include "cli/work/project_problems.hpp"

#include <algorithm>

namespace dockherd::cli {

Result<ProjectProblems> ProjectProblems::read(HerdClient& herd) {
  const auto answer = herd.action(json{{"action", "list-problems"}});
  if (!answer && answer.error().field == "action") return ProjectProblems();
  auto list =
      answer ? struct_from<model::ProblemList>(*answer, "the list of problems") : answer.error();
  if (!list) return list.error();
  ProjectProblems read;
  read.problems_ = std::move(list->problems);
  return read;
}

std::string ProjectProblems::remark_for(const std::string& full_name) const {
  const auto found = std::ranges::find(problems_, full_name, &model::Problem::project);
  return found == problems_.end() || found->severity == model::Severity::hint ? "" : found->cause;
}

}  // namespace dockherd::cli
