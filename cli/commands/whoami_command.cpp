// `dockherd whoami`: as which user the herd knows the caller.
#include <CLI/CLI.hpp>

#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/inspection.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

class WhoamiCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("--format", format_, "json, or a template such as '{{.role}}'")
        ->type_name("FORMAT");
  }

  int ask(HerdClient& herd) override {
    const auto answer = herd.action(json{{"action", "whoami"}});
    if (!answer) return complain(answer.error());
    if (format_)
      return show_inspections(json::array({*answer}), format_ == "json" ? "{{json .}}" : format_);
    const std::string name = text_member(*answer, "name"),
                      project = text_member(*answer, "project"),
                      role = project.empty() ? text_member(*answer, "role") : "deploys " + project;
    print(printable((name.empty() ? role : name + " (" + role + ")") + " at " +
                    text_member(*answer, "hostname")) +
          "\n");
    if (member(*answer, "asks_users") != true)
      remark("this herd has no users, so every caller is an admin");
    return exit_code::done;
  }

 private:
  std::optional<std::string> format_;
};

}  // namespace

std::unique_ptr<Command> make_whoami_command() {
  return std::make_unique<WhoamiCommand>();
}

}  // namespace dockherd::cli
