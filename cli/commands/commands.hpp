// The functions that make the commands; command_table has them with their names and help.
#pragma once

#include <memory>

#include "cli/output/command.hpp"

namespace dockherd::cli {

using CommandMaker = std::unique_ptr<Command>();

CommandMaker make_ports_command;
CommandMaker make_certificate_command;
CommandMaker make_user_command;
CommandMaker make_config_command;
CommandMaker make_token_command;

CommandMaker make_context_command;
CommandMaker make_completion_command;
CommandMaker make_complete_command;  ///< Not in the table: for the scripts of `completion`.
CommandMaker make_version_command;
CommandMaker make_whoami_command;
CommandMaker make_ui_command;
CommandMaker make_port_forward_command;
CommandMaker make_maintenance_command;
CommandMaker make_docker_command;

CommandMaker make_nodes_command;
CommandMaker make_uncordon_command;
CommandMaker make_cordon_command;
CommandMaker make_forget_command;
CommandMaker make_images_command;
CommandMaker make_network_command;
CommandMaker make_templates_command;
CommandMaker make_events_command;
CommandMaker make_top_command;
CommandMaker make_doctor_command;
CommandMaker make_problems_command;
CommandMaker make_timeline_command;
CommandMaker make_usage_command;
CommandMaker make_notify_command;

CommandMaker make_ps_command;
CommandMaker make_create_command;
CommandMaker make_wait_command;
CommandMaker make_logs_command;
CommandMaker make_exec_command;

CommandMaker make_start_command;
CommandMaker make_stop_command;
CommandMaker make_restart_command;
CommandMaker make_kill_command;
CommandMaker make_pause_command;
CommandMaker make_unpause_command;
CommandMaker make_rm_command;

CommandMaker make_move_command;
CommandMaker make_drain_command;
CommandMaker make_moves_command;
CommandMaker make_update_command;
CommandMaker make_rebalance_command;
CommandMaker make_off_command;
CommandMaker make_on_command;
CommandMaker make_warnings_command;

}  // namespace dockherd::cli
