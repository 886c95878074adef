#include "cli/work/action_commands.hpp"

#include <CLI/CLI.hpp>
#include <utility>

#include "base/durations.hpp"
#include "base/split.hpp"
#include "cli/containers/variables.hpp"
#include "cli/herd/interrupt.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/inspection.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/row_format.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/time_text.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::milliseconds follow_pause{300};
constexpr std::chrono::seconds longest_outage{30};

}  // namespace

CLI::App& ActionCommands::add_action(CLI::App& app, const char* word, const char* help,
                                     const char* action, const char* subject, Show show) {
  app.require_subcommand(1);
  CLI::App& command = *app.add_subcommand(word, help);
  if (const std::string name = subject == nullptr ? "" : subject; name.ends_with("...")) {
    command
        .add_option(name.substr(0, name.find('.')), names_,
                    "their names; NAME.USER for another user's")
        ->required();
  } else if (subject != nullptr) {
    add_field(command, subject, "name", "", "its name; NAME.USER for another user's");
    command.get_option(subject)->required();
  }
  add_herd_options(command, herd_flags());
  command.callback([this, action, show] {
    request_["action"] = action;
    show_ = show;
  });
  return command;
}

void ActionCommands::add_inspect(CLI::App& app, const char* action, const char* subject,
                                 std::function<json(const json& answer)> object_in) {
  const Show collect = [this, object_in = std::move(object_in)](HerdClient&, const json& answer) {
    inspections_.push_back(object_in(answer));
    return exit_code::done;
  };
  add_action(app, "inspect", "Prints detailed information as JSON.", action, subject, collect)
      .preparse_callback([this](std::size_t) { inspects_ = true; })
      ->add_option("-f,--format", format_, "json, or a template such as '{{.state}}'")
      ->type_name("FORMAT");
}

void ActionCommands::add_field(CLI::App& command, const char* option, const char* field,
                               const char* type, const char* help) {
  command
      .add_option_function<std::string>(
          option, [this, field](const std::string& value) { request_[field] = value; }, help)
      ->type_name(type);
}

void ActionCommands::add_list(CLI::App& command, const char* option, const char* field,
                              const char* type, const char* help) {
  command
      .add_option_function<std::vector<std::string>>(
          option,
          [this, field](const std::vector<std::string>& values) { request_[field] = values; }, help)
      ->type_name(type)
      ->allow_extra_args(false);
}

void ActionCommands::add_container_fields(CLI::App& command) {
  add_field(command, "--image", "image", "IMAGE", "image to use");
  add_list(command, "-e,--env", "env", "KEY[=VALUE]",
           "set an environment variable; can be repeated");
  add_list(command, "-l,--label", "labels", "KEY[=VALUE]", "set a label; can be repeated");
  add_list(command, "-v,--volume", "volumes", "NAME:PATH[:ro]",
           "mount a volume or a host directory");
  add_field(command, "-m,--memory", "memory", "SIZE",
            "memory limit per container, such as 512m or 2g");
  add_field(command, "--cpus", "cpus", "NUMBER", "CPU limit per container, such as 1.5");
  add_field(command, "--gpus", "gpus", "NUMBER", "number of GPUs per container");
  add_field(command, "--host", "host", "HOST", "run on the matching hosts; * is a wildcard");
}

int ActionCommands::ask(HerdClient& herd) {
  if (request_.contains("env")) request_["env"] = with_own_values(request_["env"]);
  if (request_.contains("labels")) {
    for (const std::string& label :
         std::exchange(request_["labels"], json()).get<std::vector<std::string>>())
      request_["labels"][label.substr(0, label.find('='))] = halves_of(label, '=').second;
  }
  if (names_.empty()) return send(herd);
  int code = exit_code::done;
  for (const std::string& name : names_) {
    request_["name"] = name;
    code = std::max(code, send(herd));
    if (code >= exit_code::no_herd) return code;
  }
  return inspects_ ? std::max(code, show_inspections(inspections_, format_)) : code;
}

int ActionCommands::send(HerdClient& herd) {
  const auto answer = carry_out(herd);
  if (answer && (request_["action"] == "run-job" || request_["action"] == "create-cluster"))
    print_warnings(*answer);
  return answer ? show_(herd, *answer) : complain_of_work(answer.error());
}

int ActionCommands::show_deleted(const json& answer) const {
  print(text_member(request_, "name") + "\n");
  const json& hosts = list_member(answer, "waits_for");
  if (!hosts.empty())
    remark("it stays in the list until these hosts are cleared or forgotten: " + value_text(hosts));
  return exit_code::done;
}

int complain_of_work(Error error) {
  if (error.field == "name" || error.field.contains('.')) error.field.clear();
  return complain(error);
}

int follow(HerdClient& herd, const json& question,
           const std::function<std::optional<int>(const json& answer)>& check) {
  using std::chrono::steady_clock;
  for (auto answered = steady_clock::now();; herd.pause(follow_pause)) {
    const auto answer = herd.action(question);
    if (interrupted()) return exit_code::interrupted;
    if (answer) {
      answered = steady_clock::now();
      if (const auto code = check(*answer)) return *code;
      continue;
    }
    const int status = answer.error().docker_status;
    if ((status / 100 == 4 && status != 429) || steady_clock::now() - answered > longest_outage)
      return complain_of_work(answer.error());
  }
}

std::string from_now(double time) {
  const std::int64_t ahead = static_cast<std::int64_t>(time) - now_nano() / 1'000'000'000;
  return time == 0 ? "" : ahead > 0 ? "in " + duration_text(ahead) : duration_text(-ahead) + " ago";
}

void print_warnings(const json& answer) {
  for (const char* field : {"warnings", "Warnings"}) {
    for (const std::string& warning : strings_in(member(answer, field)))
      remark("warning: " + warning);
  }
}

}  // namespace dockherd::cli
