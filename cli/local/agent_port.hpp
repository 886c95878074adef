// Port: what the command line needs of the agent on its own host. `main` connects it.
#pragma once

#include <string>
#include <vector>

#include "config/agent_config.hpp"
#include "config/agent_flags.hpp"

namespace dockherd::cli {

class AgentPort {
 public:
  virtual ~AgentPort() = default;

  /// Each returns the exit code.
  virtual int run_agent(const config::AgentFlags& flags) = 0;
  virtual int run_proxy(const std::string& socket, const std::string& folder) = 0;
  /// Why an agent with this configuration would not start, or a template would not work.
  virtual std::vector<std::string> faults_of(const config::AgentConfig& config) = 0;
};

/// Null in a program without the agent.
inline AgentPort* agent_port = nullptr;

}  // namespace dockherd::cli
