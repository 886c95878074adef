// Runs a program of the host, such as restic, in a container that has nothing but this program and
// a mount of the host's root. So restic finds the host's libraries, certificates, ssh and rclone.
#pragma once

#include <string>
#include <vector>

namespace dockherd::volume_sync {

/// Creates links to the host's folders in the container's root.
void link_to_host(const std::string& host_root);

struct ProgramOutcome {
  int exit_code = 0;   ///< 127: the host has no such program.
  std::string output;  ///< Its standard output; after a failure the end of its standard error.
};

/// Interrupts it when our standard input ends, so that restic removes its lock.
ProgramOutcome run_program(std::vector<std::string> words, std::vector<std::string> environment);

}  // namespace dockherd::volume_sync
