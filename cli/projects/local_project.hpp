// Reads a Compose project from this machine's disk.
#pragma once

#include "compose/project_loader.hpp"
#include "compose/translation/project_facts.hpp"

namespace dockherd::cli {

/// The FileReader for this machine's disk.
Result<std::string> read_compose_text(const compose::Path& file);

/// As they are meant in the working directory, with this process's environment.
Result<compose::ProjectFiles> find_local_project(const compose::ProjectOptions& options);
Result<compose::Project> load_local_project(const compose::ProjectFiles& files);

/// Fills in the facts about this machine: what is mounted from it, and its secrets and configs.
/// Seccomp profiles go into the model.
Result<void> read_local_facts(const compose::ProjectFiles& files, json& model,
                              compose::ProjectFacts& facts);

/// The commit that is checked out there, with "-dirty" if files differ from it. Empty without git.
std::string git_commit_of(const std::string& directory);

}  // namespace dockherd::cli
