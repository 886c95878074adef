// Connects the commands `agent`, `proxy` and `doctor` to the agent.
#pragma once

#include "cli/local/agent_port.hpp"

namespace dockherd {

class LocalAgent final : public cli::AgentPort {
 public:
  int run_agent(const config::AgentFlags& flags) override;
  int run_proxy(const std::string& socket, const std::string& folder) override;
  std::vector<std::string> faults_of(const config::AgentConfig& config) override;
};

}  // namespace dockherd
