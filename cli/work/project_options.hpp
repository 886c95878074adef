// The options by which `up` and `down` are told which Compose project is meant.
#pragma once

#include <CLI/CLI.hpp>

#include "compose/project_files.hpp"

namespace dockherd::cli {

/// `file_option`: its names, as CLI11 takes them.
inline void add_project_options(CLI::App& app, compose::ProjectOptions& options,
                                const char* file_option) {
  app.add_option(file_option, options.files,
                 "Compose file; can be repeated (default: compose.yaml and its override)")
      ->type_name("FILE");
  app.add_option("-p,--name,--project-name", options.name,
                 "project name (default: the name in the file, or the folder's name)")
      ->type_name("NAME");
  app.add_option("--env-file", options.env_files, "read variables from this file instead of .env")
      ->type_name("FILE")
      ->allow_extra_args(false);
  app.add_option("--project-directory", options.directory,
                 "base of relative paths (default: the folder of the first file)")
      ->type_name("FOLDER");
}

}  // namespace dockherd::cli
