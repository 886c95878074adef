// `dockherd completion SHELL`, and what its scripts call: `dockherd __complete WORDS…`.
#include <CLI/CLI.hpp>
#include <algorithm>

#include "cli/commands/commands.hpp"
#include "cli/completion.hpp"
#include "cli/containers/image_rows.hpp"
#include "cli/herd/herd_client.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

/// A user who is typing does not wait longer than this.
constexpr std::chrono::seconds typing_limit{2};

class CompletionCommand final : public Command {
 public:
  void declare(CLI::App& app) override {
    app.add_option("SHELL", shell_, "bash, zsh or fish")
        ->required()
        ->check(CLI::IsMember({"bash", "zsh", "fish"}).description(""));
  }

  int run() override {
    print(completion_script(shell_));
    return exit_code::done;
  }

 private:
  std::string shell_;
};

/// Prints no errors, because the user is in the middle of typing a line. Fails when the shell
/// should complete file names itself.
class CompleteCommand final : public Command {
 public:
  void declare(CLI::App& /*app*/) override {}
  void take_rest(std::vector<std::string> words) override { words_ = std::move(words); }
  int run() override;

 private:
  std::vector<std::string> found_in_herd(const std::string& kind) const;
  std::vector<std::string> names_of(const std::string& kind) const;

  std::vector<std::string> words_;
};

std::vector<std::string> members_of(const json& list, std::string_view key) {
  std::vector<std::string> names;
  for (const json& entry : list) names.push_back(text_member(entry, key));
  return names;
}

/// The herd that the options in the line choose, or else the default one.
Result<HerdTarget> target_in(std::vector<std::string> words) {
  CLI::App app;
  app.allow_extras();
  HerdFlags flags;
  add_herd_options(app, flags);
  words.pop_back();
  std::reverse(words.begin(), words.end());
  try {
    app.parse(std::move(words));
  } catch (const CLI::Error&) {
    flags = HerdFlags();
  }
  const auto contexts = read_contexts(contexts_path());
  return resolve_target(flags, read_herd_environment(), contexts ? *contexts : Contexts());
}

std::vector<std::string> CompleteCommand::found_in_herd(const std::string& kind) const {
  json request{{"action", "list-nodes"}};
  if (kind == "CONTAINER") {
    request = json{{"action", "list-containers"}, {"all", true}, {"shape", "flat"}};
  } else if (kind == "IMAGE") {
    request = json{{"action", "list-images"}, {"all", true}, {"shape", "nodes"}};
  } else if (kind == "JOB" || kind == "CLUSTER") {
    request = json{{"action", kind == "JOB" ? "list-jobs" : "list-clusters"}};
  } else if (kind == "TEMPLATE") {
    request = json{{"action", "list-templates"}};
  }
  auto target = target_in(words_);
  if (!target) return {};
  HerdClient herd(std::move(*target));
  HerdRequest question = request_of(request);
  question.time_limit = typing_limit;
  const auto reply = herd.call(std::move(question));
  if (!reply) return {};
  const auto answer = answer_of(*reply);
  if (!answer) return {};
  if (kind == "HOST") return members_of(list_member(*answer, "nodes"), "hostname");
  if (kind == "TEMPLATE") return members_of(list_member(*answer, "templates"), "name");
  if (kind == "JOB") return members_of(list_member(*answer, "jobs"), "name");
  if (kind == "CLUSTER") return members_of(list_member(*answer, "clusters"), "name");
  if (kind == "IMAGE") return members_of(image_rows(*answer, false), "Name");
  std::vector<std::string> names;
  for (const json& entry : list_member(member(*answer, "Response"), "Body")) {
    for (const json& name : list_member(entry, "Names")) {
      if (name.is_string()) names.push_back(name.get<std::string>().substr(1));
    }
  }
  return names;
}

std::vector<std::string> CompleteCommand::names_of(const std::string& kind) const {
  if (kind == "CONTEXT") {
    std::vector<std::string> names;
    const auto contexts = read_contexts(contexts_path());
    if (!contexts) return names;
    for (const auto& [name, context] : contexts->known) names.push_back(name);
    return names;
  }
  constexpr std::string_view known[] = {"CONTAINER", "HOST", "IMAGE", "TEMPLATE", "JOB", "CLUSTER"};
  const bool is_known = std::ranges::contains(known, kind);
  return is_known ? found_in_herd(kind) : std::vector<std::string>();
}

int CompleteCommand::run() {
  if (words_.empty()) return exit_code::done;
  Candidates found = candidates_for(words_);
  for (std::string& name : names_of(found.kind)) found.words.push_back(std::move(name));
  for (const std::string& word : found.words) {
    const std::string whole = found.prefix + word;
    if (whole.starts_with(words_.back())) print(whole + "\n");
  }
  return found.kind == "FILE" || found.kind == "DIRECTORY" ? exit_code::failed : exit_code::done;
}

}  // namespace

std::unique_ptr<Command> make_completion_command() {
  return std::make_unique<CompletionCommand>();
}

std::unique_ptr<Command> make_complete_command() {
  return std::make_unique<CompleteCommand>();
}

}  // namespace dockherd::cli
