// `dockherd exec`: a program in a container of any host, or in many at once.
#include <CLI/CLI.hpp>
#include <array>

#include "cli/commands/commands.hpp"
#include "cli/containers/chosen_containers.hpp"
#include "cli/containers/variables.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "cli/projects/service_target.hpp"
#include "cli/streams/console.hpp"
#include "cli/streams/container_output.hpp"
#include "cli/streams/remote_command.hpp"

namespace dockherd::cli {

namespace {

using docker_client::Output;

constexpr std::size_t most_at_once = 64;
constexpr std::chrono::milliseconds exec_turn{1000};
/// The output of each container is kept until its program has ended, so that it is printed in one
/// piece. Output that is longer than this is printed in parts.
constexpr std::size_t most_kept_bytes = 1u << 20;

/// Runs one program in each of many containers.
class ExecEverywhere {
 public:
  ExecEverywhere(HerdClient& herd, const std::vector<ChosenContainer>& containers,
                 const ExecOrder& order);

  /// Runs until all have ended. Returns whether all succeeded.
  bool run();

 private:
  struct Run {
    std::unique_ptr<RemoteCommand> command;
    std::array<std::string, 4> said;  ///< By docker_client::Output.
  };

  void begin(std::size_t number);
  void keep(std::size_t number, Output of, std::string_view bytes);
  void tell(std::size_t number);

  HerdClient& herd_;
  const std::vector<ChosenContainer>& containers_;
  const ExecOrder order_;
  std::vector<Run> runs_;
  NamedLines names_;
  bool good_ = true;
};

std::vector<std::string> names_shown(const std::vector<ChosenContainer>& containers) {
  std::vector<std::string> names;
  names.reserve(containers.size());
  for (const ChosenContainer& container : containers) names.push_back(container.shown);
  return names;
}

ExecEverywhere::ExecEverywhere(HerdClient& herd, const std::vector<ChosenContainer>& containers,
                               const ExecOrder& order)
    : herd_(herd),
      containers_(containers),
      order_(order),
      runs_(containers.size()),
      names_(names_shown(containers), wants_colour()) {}

void ExecEverywhere::begin(std::size_t number) {
  runs_[number].command = std::make_unique<RemoteCommand>(
      herd_, containers_[number].id, order_,
      [this, number](Output of, std::string_view bytes) { keep(number, of, bytes); });
}

void ExecEverywhere::keep(std::size_t number, Output of, std::string_view bytes) {
  std::string& said = runs_[number].said[static_cast<std::size_t>(of)];
  said += bytes;
  if (said.size() <= most_kept_bytes) return;
  const auto newline = said.rfind('\n');
  const auto whole = newline == std::string::npos ? said.size() : newline + 1;
  pass_on(of, names_.of(number, std::string_view(said).substr(0, whole)));
  said.erase(0, whole);
}

void ExecEverywhere::tell(std::size_t number) {
  const Run& run = runs_[number];
  for (std::size_t of = 0; of < run.said.size(); ++of) {
    if (!run.said[of].empty()) pass_on(static_cast<Output>(of), names_.of(number, run.said[of]));
  }
  const Result<int>& outcome = *run.command->outcome();
  if (outcome && *outcome == 0) return;
  good_ = false;
  complain(containers_[number].shown + ": " +
               (outcome ? "exit code " + std::to_string(*outcome) : outcome.error().message),
           exit_code::failed);
}

bool ExecEverywhere::run() {
  std::size_t begun = 0;
  std::size_t ended = 0;
  while (ended < runs_.size()) {
    while (begun < runs_.size() && begun - ended < most_at_once) begin(begun++);
    herd_.turn(exec_turn);
    for (std::size_t i = 0; i < begun; ++i) {
      if (!runs_[i].command) continue;
      runs_[i].command->step();
      if (!runs_[i].command->outcome()) continue;
      tell(i);
      runs_[i] = Run();
      ++ended;
    }
  }
  return good_;
}

class ExecCommand final : public HerdCommand {
 public:
  void take_rest(std::vector<std::string> words) override { rest_ = std::move(words); }

 protected:
  void declare_own(CLI::App& app) override;
  int ask(HerdClient& herd) override;

 private:
  int run_in_one(HerdClient& herd) const;
  int run_in_selected(HerdClient& herd);

  std::string first_;  ///< The container, or the command's first word when containers are selected.
  std::vector<std::string> rest_;
  SelectionFlags selection_;
  std::vector<std::string> environment_;
  ExecOrder order_;
};

void ExecCommand::declare_own(CLI::App& app) {
  app.prefix_command();
  app.add_option("CONTAINER", first_, "name or id; omit it when you select containers")
      ->type_name("");
  app.add_flag("-i,--interactive", order_.input, "keep standard input open");
  app.add_flag("-t,--tty", order_.terminal, "allocate a terminal");
  app.add_option("-e,--env", environment_, "set an environment variable; can be repeated")
      ->type_name("KEY[=VALUE]")
      ->allow_extra_args(false);
  app.add_option("-u,--user", order_.user, "run as this user: NAME or UID[:GID]")
      ->type_name("USER");
  app.add_option("-w,--workdir", order_.directory, "run in this directory of the container")
      ->type_name("DIRECTORY");
  add_selectors(app, selection_);
}

int ExecCommand::ask(HerdClient& herd) {
  order_.environment = with_own_values(environment_);
  order_.command = rest_;
  const bool selects = selection_.selects();
  if (selects && !first_.empty()) order_.command.insert(order_.command.begin(), first_);
  if (!selects && first_.empty()) {
    return complain("no container given: name one, or select some with options such as --label",
                    exit_code::usage);
  }
  if (order_.command.empty()) {
    return complain("no command given: put it after the container's name", exit_code::usage);
  }
  if (selects) return run_in_selected(herd);
  if (order_.command.front().starts_with('-')) {
    return complain(order_.command.front() + " must come before the container", exit_code::usage);
  }
  if (order_.terminal && order_.input && !input_is_terminal()) {
    return complain("-t needs a terminal as its input; in a pipe use -i alone", exit_code::usage);
  }
  first_ = with_services_resolved(herd, {first_}).front();
  return run_in_one(herd);
}

int ExecCommand::run_in_one(HerdClient& herd) const {
  if (order_.input || order_.terminal) {
    const auto code = Console(herd, order_).run(first_);
    return code ? *code : complain(code.error());
  }
  RemoteCommand command(herd, first_, order_, &pass_on);
  while (!command.outcome()) {
    herd.turn(exec_turn);
    command.step();
  }
  const Result<int>& outcome = *command.outcome();
  return outcome ? *outcome : complain(outcome.error());
}

int ExecCommand::run_in_selected(HerdClient& herd) {
  if (order_.input || order_.terminal) {
    return complain("-i and -t work only with a single container", exit_code::usage);
  }
  // Nothing can be run in other containers.
  if (!selection_.state) selection_.state = "running";
  const auto chosen = find_chosen(herd, selection_);
  if (!chosen) return complain(chosen.error());
  const bool good = ExecEverywhere(herd, chosen->found, order_).run();
  return good && chosen->all ? exit_code::done : exit_code::failed;
}

}  // namespace

std::unique_ptr<Command> make_exec_command() {
  return std::make_unique<ExecCommand>();
}

}  // namespace dockherd::cli
