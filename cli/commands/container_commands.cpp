// `dockherd start`, `stop` and the like: one action on containers of any host.
#include <CLI/CLI.hpp>
#include <map>
#include <set>

#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/containers/selection.hpp"
#include "cli/herd/bulk_answer.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/herd/watched_bulk.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"
#include "cli/projects/project_commands.hpp"
#include "cli/projects/service_target.hpp"

namespace dockherd::cli {

namespace {

/// How the commands differ.
struct ContainerOperation {
  const char* action;       ///< The action.
  const char* imperative;   ///< "Stop", for the question.
  const char* done_word;    ///< "stopped"
  const char* event;        ///< Docker's event when it is done.
  bool takes_time = false;  ///< --time, and --signal.
  bool takes_signal = false;
  bool removes = false;                            ///< --force and --volumes.
  std::optional<ServiceAction> for_services = {};  ///< If it also takes projects and services.
};

std::string count_of(std::size_t number, const std::string& thing) {
  return std::to_string(number) + " " + thing + (number == 1 ? "" : "s");
}

class ContainerCommand final : public HerdCommand {
 public:
  explicit ContainerCommand(const ContainerOperation& action) : action_(action) {}

 protected:
  void declare_own(CLI::App& app) override;
  int ask(HerdClient& herd) override;

 private:
  std::optional<int> act_on_named_services(HerdClient& herd);
  json request_with(const json& selection) const;
  int ask_selected(HerdClient& herd, json request) const;
  bool is_wanted(const json& selected) const;
  int tell_failure(const Error& error) const;

  ContainerOperation action_;
  SelectionFlags selection_;
  bool yes_ = false;
  bool force_ = false;
  bool volumes_ = false;
  std::optional<int> time_;
  std::optional<std::string> signal_;
};

void ContainerCommand::declare_own(CLI::App& app) {
  if (action_.takes_time) {
    app.add_option("-t,--time,--timeout", time_,
                   "time to wait before killing it (default: the container's setting)")
        ->type_name("SECONDS");
  }
  if (action_.takes_signal) {
    app.add_option("-s,--signal", signal_, "signal to send, such as TERM, HUP or 9")
        ->type_name("SIGNAL");
  }
  if (action_.removes) {
    app.add_flag("-f,--force", force_, "also remove running containers");
    app.add_flag("-v,--volumes", volumes_, "also remove their anonymous volumes");
  }
  app.add_flag("-y,--yes", yes_, "do not ask first when containers are selected");
  add_selection_options(app, selection_);
}

json ContainerCommand::request_with(const json& selection) const {
  json request = selection;
  request["action"] = action_.action;
  if (time_) request["timeout"] = *time_;
  if (signal_) request["signal"] = *signal_;
  if (force_) request["force"] = true;
  if (volumes_) request["volumes"] = true;
  return request;
}

/// Takes the projects and services out of the references. Returns the exit code for them, if there
/// are any.
std::optional<int> ContainerCommand::act_on_named_services(HerdClient& herd) {
  std::optional<int> code;
  if (!action_.for_services || selection_.selects()) return code;
  for (ServiceTarget& target : take_service_targets(herd, selection_.references)) {
    if (time_ || signal_)
      remark("--time and --signal do not apply to services: set stop_grace_period and stop_signal");
    code = std::max(code.value_or(exit_code::done),
                    run_service_action(herd, *action_.for_services, std::move(target)));
    if (code == exit_code::interrupted) break;
  }
  return code;
}

int ContainerCommand::ask(HerdClient& herd) {
  const std::optional<int> of_services = act_on_named_services(herd);
  const int code = of_services.value_or(exit_code::done);
  if (code == exit_code::interrupted || (of_services && selection_.references.empty())) return code;
  selection_.references = with_services_resolved(herd, selection_.references);
  const auto selection = selection_of(selection_);
  if (!selection) return complain(selection.error());
  json request = request_with(*selection);
  if (selection_.selects()) return ask_selected(herd, std::move(request));
  const auto answer = herd.action(request);
  return std::max(code, answer ? tell_items(*answer, {}, force_) : tell_failure(answer.error()));
}

int ContainerCommand::tell_failure(const Error& error) const {
  const int code = complain(error);
  if (may_be_done(error) && code != exit_code::interrupted) {
    remark("the request may still have succeeded; check with \"dockherd ps -a\"");
  }
  return code;
}

/// On a terminal, says how many containers are selected, and asks before anything is done.
bool ContainerCommand::is_wanted(const json& selected) const {
  if (yes_ || !somebody_watches()) return true;
  constexpr std::size_t most_named = 5;
  std::set<std::string> hosts;
  std::vector<std::string> names;
  for (const json& container : selected) {
    hosts.insert(text_member(container, "dockerInstance"));
    if (names.size() < most_named) names.push_back(printable(text_member(container, "name")));
  }
  if (selected.size() > most_named) names.emplace_back("…");
  return confirm(std::string(action_.imperative) + " " + count_of(selected.size(), "container") +
                 " on " + count_of(hosts.size(), "host") + " (" + join(names) + ")?");
}

/// Acts on the containers that the user was asked about, even if the selection matches others by
/// then.
int ContainerCommand::ask_selected(HerdClient& herd, json request) const {
  json question = request;
  question["dry_run"] = true;
  const auto preview = herd.action(question);
  if (!preview) return complain(preview.error());
  const json& selected = list_member(*preview, "selected");
  if (!is_wanted(selected)) return exit_code::failed;
  BulkWatch watch;
  watch.done_word = action_.done_word;
  watch.event = action_.event;
  std::map<std::string, std::string> names;
  for (const json& container : selected) {
    names.emplace(text_member(container, "id"), text_member(container, "name"));
    if (selected.size() > 1) ++watch.asked[text_member(container, "dockerInstance")];
  }
  for (const auto& [id, name] : names) watch.ids.insert(id);
  request.erase("select");
  request["ids"] = watch.ids;
  const auto answer = run_watched(herd, request, watch);
  if (!answer) return tell_failure(answer.error());
  const int code = tell_items(*answer, names);
  return remark_missing(*preview) ? exit_code::failed : code;
}

}  // namespace

std::unique_ptr<Command> make_start_command() {
  return std::make_unique<ContainerCommand>(ContainerOperation{
      "start-container", "Start", "started", "start", false, false, false, ServiceAction::start});
}

std::unique_ptr<Command> make_stop_command() {
  return std::make_unique<ContainerCommand>(ContainerOperation{
      "stop-container", "Stop", "stopped", "stop", true, true, false, ServiceAction::stop});
}

std::unique_ptr<Command> make_restart_command() {
  return std::make_unique<ContainerCommand>(ContainerOperation{"restart-container", "Restart",
                                                               "restarted", "restart", true, true,
                                                               false, ServiceAction::restart});
}

std::unique_ptr<Command> make_kill_command() {
  return std::make_unique<ContainerCommand>(
      ContainerOperation{"kill-container", "Kill", "sent a signal", "kill", false, true});
}

std::unique_ptr<Command> make_pause_command() {
  return std::make_unique<ContainerCommand>(
      ContainerOperation{"pause-container", "Pause", "paused", "pause"});
}

std::unique_ptr<Command> make_unpause_command() {
  return std::make_unique<ContainerCommand>(
      ContainerOperation{"unpause-container", "Unpause", "unpaused", "unpause"});
}

std::unique_ptr<Command> make_rm_command() {
  return std::make_unique<ContainerCommand>(
      ContainerOperation{"delete-container", "Remove", "removed", "destroy", false, false, true});
}

}  // namespace dockherd::cli
