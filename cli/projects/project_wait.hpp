// Shows the progress of a project until it is ready or has failed.
#pragma once

#include "cli/projects/project_calls.hpp"

namespace dockherd::cli {

struct ProjectWait {
  ProjectName project;
  std::chrono::seconds timeout{600};
  std::int64_t release = 0;             ///< The release to wait for, if any.
  bool expects_rollback = false;        ///< The user has canceled that release.
  bool detaches = false;                ///< Wait only until the release's services exist.
  std::set<std::string> services = {};  ///< Wait only for the services of these names.
  bool has_updated_them = false;        ///< Then it is a failure if one is rolled back.
};

/// Returns the exit code.
int wait_for_project(HerdClient& herd, const ProjectWait& wait);

/// On standard error, with its output indented.
void print_failure(const model::ReleaseFailure& failure);

}  // namespace dockherd::cli
