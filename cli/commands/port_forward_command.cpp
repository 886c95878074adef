// `dockherd port-forward`: leads a local port to a port of a container.
#include <CLI/CLI.hpp>

#include "base/split.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/forwarded_port.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "cli/projects/service_target.hpp"

namespace dockherd::cli {

namespace {

class PortForwardCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("CONTAINER", name_, "a name, an id, or PROJECT/SERVICE")
        ->required()
        ->type_name("");
    app.add_option("PORT", ports_, "[LOCAL:]PORT; a local port of 0 is any free one")
        ->required()
        ->type_name("");
  }

  int ask(HerdClient& herd) override {
    const std::int64_t local =
                           ports_.starts_with(':') ? 0 : digits_of(halves_of(ports_, ':').first),
                       remote = digits_of(ports_.substr(ports_.find(':') + 1));
    if (local < 0 || remote < 1 || std::max(local, remote) > 65'535)
      return complain("PORT must be a TCP port such as 5432, or 15432:5432 with a local one",
                      exit_code::usage);
    if (const auto caller = herd.action(json{{"action", "whoami"}}); !caller)
      return complain(caller.error());
    const auto make_opener = [&] {
      return container_port_opener(herd.target(), container(herd),
                                   static_cast<std::uint16_t>(remote));
    };
    if (const auto opened = try_opener(herd, make_opener()); !opened)
      return complain(name_ + ": " + opened.error().message, exit_code::failed);
    return forward_port(herd, static_cast<std::uint16_t>(local), make_opener,
                        [&](const std::string& port) {
                          print("127.0.0.1:" + port + "\n");
                          remark("Forwarding to port " + std::to_string(remote) + " of " + name_ +
                                 " until you press Ctrl-C.");
                        });
  }

 private:
  /// A deploy replaces a service's containers, so a name is remembered only for a burst of
  /// connections.
  std::string container(HerdClient& herd) {
    if (std::chrono::steady_clock::now() >= expires_) {
      container_ = with_services_resolved(herd, {name_}).front();
      expires_ = std::chrono::steady_clock::now() + std::chrono::seconds(1);
    }
    return container_;
  }

  std::string name_, ports_, container_;
  std::chrono::steady_clock::time_point expires_;
};

}  // namespace

std::unique_ptr<Command> make_port_forward_command() {
  return std::make_unique<PortForwardCommand>();
}

}  // namespace dockherd::cli
