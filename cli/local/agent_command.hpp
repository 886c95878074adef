// `dockherd agent`: the program that runs beside each Docker daemon.
#pragma once

#include "cli/output/command.hpp"
#include "config/agent_flags.hpp"

namespace dockherd::cli {

class AgentCommand final : public Command {
 public:
  void declare(CLI::App& app) override;
  /// Runs the agent until a signal; or says what it would do, with --check.
  int run() override;

  const config::AgentFlags& flags() const { return flags_; }

 private:
  config::AgentFlags flags_;
};

}  // namespace dockherd::cli
