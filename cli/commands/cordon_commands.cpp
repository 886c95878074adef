// `dockherd cordon`, `uncordon` and `forget`: which hosts take new containers, and which do not
// come back.
#include <CLI/CLI.hpp>

#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/row_format.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

class CordonCommand final : public HerdCommand {
 public:
  explicit CordonCommand(const char* action) : action_(action) {}

 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("HOST", hosts_, "host names, as shown by \"dockherd nodes\"")->required();
  }

  int ask(HerdClient& herd) override {
    int code = exit_code::done;
    for (const std::string& host : hosts_) {
      const auto answer = herd.action(json{{"action", action_}, {"hostname", host}});
      if (!answer) {
        Error error = answer.error();
        error.field.clear();  // Here the host is an argument, not a flag.
        code = complain(error);
        if (code == exit_code::no_herd) return code;
        continue;
      }
      const json& body = member(member(*answer, "Response"), "Body");
      print(host + ": " + text_member(body, "state") + "\n");
      if (member(body, "known_here") == false) {
        remark(
            "the host that was asked does not know " + host +
            " as lost; it has told the others to forget it. Check the name with: dockherd nodes");
      }
      if (member(body, "listed") == true) {
        remark(
            "it stays in the herd's list of hosts, and so shows as lost. Remove it from the "
            "cluster file, or run: dockherd host rm --force " +
            host);
      }
      if (const json& silent = list_member(body, "not_confirmed_by"); !silent.empty()) {
        remark("these hosts have not confirmed it: " + value_text(silent));
      }
    }
    return code;
  }

 private:
  const char* action_;
  std::vector<std::string> hosts_;
};

}  // namespace

// Both send the older names of the actions, which agents of all versions know.
std::unique_ptr<Command> make_uncordon_command() {
  return std::make_unique<CordonCommand>("register");
}

std::unique_ptr<Command> make_cordon_command() {
  return std::make_unique<CordonCommand>("unregister");
}

std::unique_ptr<Command> make_forget_command() {
  return std::make_unique<CordonCommand>("forget");
}

}  // namespace dockherd::cli
