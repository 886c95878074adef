// Makes the commands about Compose projects, clusters and jobs.
#pragma once

#include <memory>

#include "cli/output/command.hpp"

namespace dockherd::cli {

std::unique_ptr<Command> make_cluster_command();
std::unique_ptr<Command> make_up_command();
std::unique_ptr<Command> make_down_command();
std::unique_ptr<Command> make_ls_command();
std::unique_ptr<Command> make_backup_command();
std::unique_ptr<Command> make_restore_command();
std::unique_ptr<Command> make_ssh_command();
std::unique_ptr<Command> make_scp_command();
std::unique_ptr<Command> make_job_command();
std::unique_ptr<Command> make_volume_command();
std::unique_ptr<Command> make_failover_command();

}  // namespace dockherd::cli
