#include "main/local_agent.hpp"

#include "agent/agent.hpp"
#include "agent/config_report.hpp"
#include "agent/proxy/proxy.hpp"
#include "base/inherited_sockets.hpp"
#include "base/log.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "config/resolve_config.hpp"

namespace dockherd {

namespace {

/// Nothing when the agent is to run again.
std::optional<int> run_once(const config::AgentFlags& flags, agent::AgentProcess& process) {
  const auto config = config::resolve_config(flags, config::read_environment());
  if (!config) {
    const Error error = config.error();
    return cli::complain(error.message, error.field.starts_with("--") ? cli::exit_code::usage
                                                                      : cli::exit_code::failed);
  }
  if (flags.check) {
    const agent::ConfigReport report = agent::report_config(*config);
    cli::print(report.text);
    return report.faults.empty() ? cli::exit_code::done : cli::exit_code::failed;
  }
  if (const auto configured = configure_logging(config->log); !configured) {
    return cli::complain(configured.error().message, cli::exit_code::failed);
  }
  const Logger log = get_logger("agent");
  for (const std::string& note : config->notes) log->info("{}", note);
  const agent::AgentEnd end = agent::run_agent(*config, process);
  if (end == agent::AgentEnd::outdated) return std::nullopt;
  return end == agent::AgentEnd::stopped ? cli::exit_code::done : cli::exit_code::failed;
}

}  // namespace

int LocalAgent::run_agent(const config::AgentFlags& flags) {
  agent::AgentProcess process;
  if (std::getenv("LISTEN_FDS") != nullptr) {
    InheritedSockets passed = InheritedSockets::of_this_process();
    for (OwnedDescriptor socket; (socket = passed.take_unix()).is_open();) {
      const bool is_managers = unix_socket_path(socket).ends_with("-manager.sock");
      (is_managers ? process.manager_socket : process.socket) = std::move(socket);
    }
  }
  for (;;)
    if (const auto code = run_once(flags, process)) return *code;
}

int LocalAgent::run_proxy(const std::string& socket, const std::string& folder) {
  if (const auto configured = configure_logging({}); !configured)
    return cli::complain(configured.error());
  return agent::run_proxy({socket, folder});
}

std::vector<std::string> LocalAgent::faults_of(const config::AgentConfig& config) {
  return agent::report_config(config).faults;
}

}  // namespace dockherd
