// `dockherd proxy`: serves names and ports for the agent, also while that is away.
#include <CLI/CLI.hpp>

#include "cli/health/local_host.hpp"
#include "cli/local/agent_port.hpp"
#include "config/node_options.hpp"

namespace dockherd::cli {

namespace {

class ProxyCommand final : public Command {
 public:
  void declare(CLI::App& app) override {
    app.add_option("--socket", socket_, "socket that the agent connects to (proxySocket)")
        ->type_name("PATH")
        ->capture_default_str();
    app.add_option("--folder", folder_, "folder for its state; must be empty after a boot")
        ->type_name("PATH")
        ->capture_default_str();
  }

  int run() override { return agent_port->run_proxy(socket_, folder_); }

 private:
  std::string socket_ = config::NodeOptions().proxy_socket;
  std::string folder_ = "/run/dockherd-proxy";
};

}  // namespace

std::unique_ptr<Command> make_proxy_command() {
  return std::make_unique<ProxyCommand>();
}

}  // namespace dockherd::cli
