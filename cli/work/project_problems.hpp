// Brings the herd's list of problems into what `dockherd ls` shows.
#pragma once

#include "cli/herd/herd_client.hpp"
#include "model/problem.hpp"

namespace dockherd::cli {

class ProjectProblems {
 public:
  /// An older agent lists none.
  static Result<ProjectProblems> read(HerdClient& herd);

  /// The cause of the project's most severe problem; empty if it has only hints.
  std::string remark_for(const std::string& full_name) const;

 private:
  std::vector<model::Problem> problems_;
};

}  // namespace dockherd::cli
