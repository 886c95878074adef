// The calls below /projects, with their answers as types.
#pragma once

#include "cli/herd/herd_client.hpp"
#include "model/one_off.hpp"
#include "model/project_status.hpp"

namespace dockherd::cli {

/// The docker_status of the error when the agent does not know releases.
inline constexpr int agent_too_old_status = 501;

struct ProjectName {
  std::string shown;  ///< As the user types it.
  std::string full;   ///< An operator's has their name at the end.
};

Result<model::ProjectStatus> read_project_status(HerdClient& herd, const ProjectName& project);

/// `action` is "releases" or "rollback". While another release is in progress, this waits for up to
/// `timeout`.
Result<model::ReleasePlan> request_release(HerdClient& herd, const ProjectName& project,
                                           const char* action, const json& body,
                                           std::chrono::seconds timeout);

/// Returns the name of the service that runs the command.
Result<std::string> create_one_off(HerdClient& herd, const ProjectName& project,
                                   const model::OneOffRequest& request);

/// Returns when no release is in progress.
Result<void> wait_for_turn(HerdClient& herd, const ProjectName& project,
                           std::chrono::steady_clock::time_point deadline);
/// Also succeeds if there are none. A strict herd refuses this if the volumes are to be deleted
/// next, without confirmation.
Result<void> remove_releases(HerdClient& herd, const std::string& full_name,
                             bool deletes_unconfirmed_volumes);

/// Prints a line of progress at once, also into a pipe.
void print_progress(const std::string& line);
/// Prints the plan's changes and warnings.
void print_plan(const model::ReleasePlan& plan, bool is_dry_run);

}  // namespace dockherd::cli
