// The commands and checks that make sense only on a host of the herd. A program links either
// cli/local, which implements them, or the client's substitutes in main/client.cpp.
#pragma once

#include <memory>
#include <string>

#include "cli/health/diagnosis.hpp"
#include "cli/output/command.hpp"

namespace dockherd::cli {

std::unique_ptr<Command> make_agent_command();
std::unique_ptr<Command> make_dial_command();
std::unique_ptr<Command> make_keygen_command();
std::unique_ptr<Command> make_proxy_command();

/// Checks this machine's Docker daemon, and the files that `conf` (conf.json) names.
Findings check_local_installation(const std::string& conf);
/// Compares this machine's agent and network with the herd. `nodes` is from list-nodes.
Findings check_local_membership(const std::string& conf, const json& nodes, const HostViews& views);

}  // namespace dockherd::cli
