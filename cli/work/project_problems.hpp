// Brings the herd's list of problems into what `dockherd ls` shows.
#pragma once

#include "cli/containers/project_view.hpp"
#include "model/problem.hpp"

namespace dockherd::cli {

class ProjectProblems {
 public:
  /// An older agent lists none.
  static Result<ProjectProblems> read(HerdClient& herd);

  /// The herd waits some minutes for a host that was shut down, and until then Swarm mode's API
  /// repeats that host's last report. This takes such tasks for pending.
  void mark_tasks_of_down_hosts(ProjectServices& services) const;
  /// The cause of the project's most severe problem; empty if it has only hints.
  std::string remark_for(const std::string& full_name) const;

 private:
  std::vector<model::Problem> problems_;
  HostNames down_hosts_;
};

}  // namespace dockherd::cli
