// `dockherd logs`: past and new output of containers on any host.
#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/streams/log_reader.hpp"

namespace dockherd::cli {

namespace {

class LogsCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    add_log_options(app, flags_);
    add_selection_options(app, selection_);
  }

  int ask(HerdClient& herd) override { return show_logs(herd, selection_, flags_); }

 private:
  SelectionFlags selection_;
  LogFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_logs_command() {
  return std::make_unique<LogsCommand>();
}

}  // namespace dockherd::cli
