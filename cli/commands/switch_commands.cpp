// `dockherd off` and `on`: a host's owner takes it back, and offers it again.
#include <CLI/CLI.hpp>

#include "cli/commands/commands.hpp"
#include "cli/commands/move_watch.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

class SwitchCommand final : public HerdCommand {
 public:
  explicit SwitchCommand(std::string position) : position_(std::move(position)) {}

 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("HOST", host_, "the host to be switched")->required();
    if (position_ == "off")
      app.add_option("--guests", guests_, "keep, stop or move its containers (default: keep)")
          ->type_name("WHAT");
  }

  int ask(HerdClient& herd) override {
    json request{{"action", "switch-" + position_}, {"hostname", host_}};
    if (guests_) request["guests"] = *guests_;
    const auto answer = herd.action(request);
    if (!answer)
      return complain(
          Error(answer.error()).at_field(answer.error().field == "guests" ? "guests" : ""));
    print(host_ + ": " + position_ +
          (guests_ == "stop" ? "; its containers are being stopped\n" : "\n"));
    return follow_moves(herd, list_member(*answer, "moves"));
  }

 private:
  std::string position_, host_;
  std::optional<std::string> guests_;
};

}  // namespace

std::unique_ptr<Command> make_off_command() {
  return std::make_unique<SwitchCommand>("off");
}

std::unique_ptr<Command> make_on_command() {
  return std::make_unique<SwitchCommand>("on");
}

}  // namespace dockherd::cli
