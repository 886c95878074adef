// Makes the commands about clusters and jobs.
#pragma once

#include <memory>

#include "cli/output/command.hpp"

namespace dockherd::cli {

std::unique_ptr<Command> make_cluster_command();
std::unique_ptr<Command> make_up_command();
std::unique_ptr<Command> make_ssh_command();
std::unique_ptr<Command> make_scp_command();
std::unique_ptr<Command> make_job_command();

}  // namespace dockherd::cli
