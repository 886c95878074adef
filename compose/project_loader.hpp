// Reads the files of a project, with all that they include and extend.
#pragma once

#include "base/json_reader.hpp"
#include "compose/project_files.hpp"

namespace dockherd::compose {

/// A member of a bind mount that was written with ".", "~" or $PWD: it means a file of the machine
/// that has the Compose file.
inline constexpr const char* local_mark = "x-local";

struct Project {
  /// As `docker compose config` prints it; see in_long_form() for the types. Its paths are
  /// absolute.
  json model;
  std::set<std::string> disabled;  ///< The services that no active profile has.
  std::set<std::string> warnings;
};

Result<Project> load_project(const ProjectFiles& files, const FileReader& read);

/// Puts the variables of `env_file` and the labels of `label_file` below the service's own.
Result<void> read_value_files(json& service, Variables known, const FileReader& read,
                              std::set<std::string>& unset);

}  // namespace dockherd::compose
