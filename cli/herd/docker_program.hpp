// Runs this machine's docker command against the herd, through a private socket.
#pragma once

#include "cli/herd/herd_client.hpp"
#include "cli/herd/programs.hpp"

namespace dockherd::cli {

/// As run_program(). `arguments` are the words after "docker".
Result<int> run_docker(const HerdClient& herd, std::vector<std::string> arguments,
                       const Feeder& feed = nullptr);

}  // namespace dockherd::cli
