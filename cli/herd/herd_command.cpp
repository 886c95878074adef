#include "cli/herd/herd_command.hpp"

#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

void HerdCommand::declare(CLI::App& app) {
  declare_own(app);
  add_herd_options(app, herd_flags_);
}

int HerdCommand::run() {
  const HerdEnvironment environment = read_herd_environment();
  const auto contexts =
      needs_context(herd_flags_, environment) ? read_contexts(contexts_path()) : Contexts();
  if (!contexts) return complain(contexts.error());
  auto target = resolve_target(herd_flags_, environment, *contexts);
  if (!target) return complain(target.error());
  HerdClient herd(std::move(*target));
  return ask(herd);
}

bool remark_missing(const json& answer) {
  const json& missing = list_member(answer, "missing");
  for (const json& host : missing) {
    remark("without " + text_member(host, "dockerInstance") + ": " + text_member(host, "error"));
  }
  return !missing.empty();
}

void remark_unreadable(const json& answer) {
  for (const std::string& problem : strings_in(member(answer, "unreadable")))
    remark("not listed: " + problem);
}

}  // namespace dockherd::cli
