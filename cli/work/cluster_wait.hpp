// Tells how a cluster is after a change, at once or when it has come to rest.
#pragma once

#include <string>

#include "cli/herd/herd_command.hpp"

namespace dockherd::cli {

struct ClusterWait {
  bool waits = false;
  int seconds = 600;

  void declare(CLI::App& command);
  /// `answer` is that of an action that lists the cluster. Returns the exit code.
  int tell(HerdClient& herd, const json& answer) const;
};

const json& cluster_in(const json& answer);
/// "lab: ready, 4 of 4 nodes run; is deleted in 8h", and a line for each thing that is missing.
std::string cluster_lines(const json& cluster);
/// On standard error: where its files are and what they cannot do, and the limits that it was
/// given.
void remark_on_new(const json& cluster);

}  // namespace dockherd::cli
