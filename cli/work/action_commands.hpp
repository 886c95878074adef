// A command whose subcommands each send one action. Their options are its fields, which the herd
// checks.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/herd/herd_command.hpp"

namespace dockherd::cli {

class ActionCommands : public HerdCommand {
 public:
  bool has_rest_after_dashes() const override { return true; }
  void take_rest(std::vector<std::string> words) override {
    if (!words.empty()) request_["cmd"] = words;
  }

 protected:
  using Show = std::function<int(HerdClient& herd, const json& answer)>;

  /// `subject`: what its argument is called, which is the field "name"; null: it has none. If it
  /// ends in "...", several may be given, and the action is sent for each.
  CLI::App& add_action(CLI::App& app, const char* word, const char* help, const char* action,
                       const char* subject, Show show);
  /// The subcommand `inspect`. `object_in` finds what is to be shown in the action's answer.
  void add_inspect(CLI::App& app, const char* action, const char* subject,
                   std::function<json(const json& answer)> object_in);
  void add_field(CLI::App& command, const char* option, const char* field, const char* type,
                 const char* help);
  void add_list(CLI::App& command, const char* option, const char* field, const char* type,
                const char* help);
  /// The options of `docker run` that tasks and members have.
  void add_container_fields(CLI::App& command);

  int ask(HerdClient& herd) override;
  /// Sends the action.
  virtual Result<json> carry_out(HerdClient& herd) { return herd.action(request_); }
  /// Says what a deletion waits for.
  int show_deleted(const json& answer) const;

  json request_;

 private:
  int send(HerdClient& herd);

  Show show_;
  std::vector<std::string> names_;
  json inspections_ = json::array();
  std::optional<std::string> format_;
  bool inspects_ = false;
};

/// Prints a refusal. Arguments and the keys of files keep their names.
int complain_of_work(Error error);

/// Asks again and again until `check` returns an exit code. Rides out a restart of the agent.
/// Under an InterruptWatch, a signal ends it with exit_code::interrupted.
int follow(HerdClient& herd, const json& question,
           const std::function<std::optional<int>(const json& answer)>& check);

/// "in 7h59m", "3m ago"; empty for 0.
std::string from_now(double time);

/// Prints the warnings in the answer to a new job, cluster or service.
void print_warnings(const json& answer);

}  // namespace dockherd::cli
