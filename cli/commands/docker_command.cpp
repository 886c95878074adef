// `dockherd docker`: runs the docker command with this program's connection and token.
#include <CLI/CLI.hpp>
#include <csignal>

#include "cli/commands/commands.hpp"
#include "cli/herd/docker_program.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"

namespace dockherd::cli {

namespace {

class RunDockerCommand final : public HerdCommand {
 public:
  void take_rest(std::vector<std::string> words) override { arguments_ = std::move(words); }

 protected:
  void declare_own(CLI::App& app) override {
    app.prefix_command();
    app.add_option("SUBCOMMAND", subcommand_, "a docker command, such as build")
        ->required()
        ->type_name("");
  }

  int ask(HerdClient& herd) override {
    // The docker command would report a wrong token or certificate as a broken socket.
    if (const auto caller = herd.action(json{{"action", "whoami"}}); !caller)
      return complain(caller.error());
    // It also gets Ctrl-C, and needs the connection to stop its containers.
    std::signal(SIGINT, [](int) {});
    arguments_.insert(arguments_.begin(), subcommand_);
    const auto code = run_docker(herd, arguments_);
    return code ? *code : complain(code.error());
  }

 private:
  std::string subcommand_;
  std::vector<std::string> arguments_;
};

}  // namespace

std::unique_ptr<Command> make_docker_command() {
  return std::make_unique<RunDockerCommand>();
}

}  // namespace dockherd::cli
