// `dockherd logs`: past and new output of containers on any host.
#include "base/json_path.hpp"
#include "base/service_names.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/projects/service_target.hpp"
#include "cli/streams/log_reader.hpp"

namespace dockherd::cli {

namespace {

/// `logs -f` of a migration ends with it.
bool runs_once(const ProjectService& each) {
  return each.service.contains("JobStatus") ||
         text_at(each.service, {"Spec", "TaskTemplate", "RestartPolicy", "Condition"}) == "none";
}

/// A mistyped PROJECT/SERVICE is taken for HOST/NAME, so its error speaks only of hosts.
void suggest_services(HerdClient& herd, const std::string& reference) {
  const auto [project, key] = halves_of(reference, '/');
  if (key.empty()) return;
  const auto target = find_service_target(herd, std::string(project));
  if (!target || !target->key.empty()) return;
  std::vector<std::string> keys;
  for (const ProjectService& each : target->services) keys.push_back(each.key());
  remark("the services of the project " + target->project.shown + " are: " + join(keys));
}

class LogsCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    add_log_options(app, flags_);
    add_selection_options(app, selection_);
  }

  int ask(HerdClient& herd) override {
    if (selection_.references.size() <= 1 && !selection_.selects()) {
      for (const ServiceTarget& target : take_service_targets(herd, selection_.references)) {
        selection_.labels = {target.key.empty() ? project_selector(target.project.full)
                                                : std::string(swarm_service_label) + "=" +
                                                      target.services.front().name()};
        flags_.project = target.project.shown;
        flags_.service = target.key;
        flags_.follows_new = flags_.follow && !std::ranges::all_of(target.services, runs_once);
      }
      // The project or the service may have been removed.
      if (flags_.since && selection_.references.size() == 1) {
        const auto [project, key] = halves_of(selection_.references.front(), '/');
        flags_.project = project;
        flags_.service = key;
        flags_.prefers_containers = true;
      }
    }
    const int code = show_logs(herd, selection_, flags_);
    if (code == exit_code::failed && selection_.references.size() == 1)
      suggest_services(herd, selection_.references.front());
    return code;
  }

 private:
  SelectionFlags selection_;
  LogFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_logs_command() {
  return std::make_unique<LogsCommand>();
}

}  // namespace dockherd::cli
