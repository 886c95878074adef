// Prints the logs of containers of any hosts, merged by time.
#pragma once

#include "cli/containers/selection.hpp"
#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

struct LogFlags {
  bool follow = false;
  bool follows_new = false;  ///< Also follow containers that join the selection, or restart.
  bool timestamps = false;
  std::string tail = "all";
  std::optional<std::string> since;
  /// With `since`, the logs of removed tasks of this project or service are added.
  std::string project, service;
  bool prefers_containers = false;  ///< They are added only if no container is found.
};

void add_log_options(CLI::App& app, LogFlags& flags);

/// Returns the exit code.
int show_logs(HerdClient& herd, const SelectionFlags& selection, const LogFlags& flags);

}  // namespace dockherd::cli
