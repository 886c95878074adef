// `dockherd ui`: serves the web UI on a local port, through this program's connection.
#include <CLI/CLI.hpp>
#include <atomic>

#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/herd/interrupt.hpp"
#include "cli/herd/local_relay.hpp"
#include "cli/herd/programs.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "trust/token.hpp"

namespace dockherd::cli {

namespace {

class UiCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("-p,--port", port_, "local port (default: any free one)")->type_name("PORT");
    app.add_flag("--no-browser", only_prints_, "only print the address");
  }

  int ask(HerdClient& herd) override {
    if (const auto caller = herd.action(json{{"action", "whoami"}}); !caller)
      return complain(caller.error());
    auto listener = listen_on_loopback(port_);
    if (!listener) return complain(listener.error().message, exit_code::failed);
    serve(herd, *std::move(listener));
    return exit_code::done;
  }

 private:
  void serve(HerdClient& herd, OwnedDescriptor listener) const {
    // Other users can see the browser's command line, so it gets a link that works only once.
    const std::string link = "/open/" + trust::hash_of(trust::new_token());
    std::atomic<bool> was_used = false;
    RewriteRules rules;
    rules.key = trust::hash_of(trust::new_token());
    rules.redeem_link = [&](std::string_view target) {
      return target == link && !was_used.exchange(true);
    };
    const InterruptWatch watch;
    const LocalRelay relay(herd, std::move(listener), rules);
    const std::string origin = "http://127.0.0.1:" + std::to_string(port_);
    print(origin + sign_in_path(rules.key) + "\n");
    std::fflush(stdout);
    remark("The web UI is available at this address until you press Ctrl-C.");
    if (!only_prints_) open_in_browser(origin + link);
    while (!interrupted()) herd.pause(std::chrono::seconds(1));
  }

  std::uint16_t port_ = 0;
  bool only_prints_ = false;
};

}  // namespace

std::unique_ptr<Command> make_ui_command() {
  return std::make_unique<UiCommand>();
}

}  // namespace dockherd::cli
