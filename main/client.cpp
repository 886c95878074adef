// The program for laptops and CI: the command line without the agent.
#include "cli/entry_point.hpp"
#include "cli/health/local_host.hpp"
#include "cli/output/complaint.hpp"

namespace dockherd::cli {

namespace {

class HostOnlyCommand final : public Command {
 public:
  void declare(CLI::App& /*app*/) override {}
  bool ignores_arguments() const override { return true; }
  int run() override { return complain(reason, exit_code::usage); }

 private:
  static constexpr const char* reason =
      "This command runs on a host of the herd, and this program is only the client. "
      "To set up a host, run \"dockherd host add USER@SERVER\".";
};

}  // namespace

std::unique_ptr<Command> make_agent_command() {
  return std::make_unique<HostOnlyCommand>();
}

std::unique_ptr<Command> make_dial_command() {
  return std::make_unique<HostOnlyCommand>();
}

std::unique_ptr<Command> make_keygen_command() {
  return std::make_unique<HostOnlyCommand>();
}

std::unique_ptr<Command> make_proxy_command() {
  return std::make_unique<HostOnlyCommand>();
}

Findings check_local_installation(const std::string& /*conf*/) {
  return {};
}

Findings check_local_membership(const std::string& /*conf*/, const json& /*nodes*/,
                                const HostViews& /*views*/) {
  return {};
}

}  // namespace dockherd::cli

int main(int argc, char** argv) {
  return dockherd::cli::run_command_line(argc, argv);
}
