// The commands about the releases and the services of a project.
#pragma once

#include <memory>

#include "cli/output/command.hpp"
#include "cli/projects/project_changes.hpp"
#include "cli/projects/service_target.hpp"

namespace dockherd::cli {

std::unique_ptr<Command> make_releases_command();
std::unique_ptr<Command> make_rollback_command();
std::unique_ptr<Command> make_run_command();
std::unique_ptr<Command> make_scale_command();

/// For `stop`, `start` and `restart`. Waits for the result, and returns the exit code.
int run_service_action(HerdClient& herd, ServiceAction action, ServiceTarget target);

}  // namespace dockherd::cli
