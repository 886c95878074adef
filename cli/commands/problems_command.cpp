// `dockherd problems`: what is wrong with the herd, and since when.
#include <CLI/CLI.hpp>

#include "base/durations.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/time_text.hpp"
#include "model/problem.hpp"

namespace dockherd::cli {

namespace {

json problem_row(const model::Problem& problem, std::int64_t now) {
  const auto ago = [now](std::int64_t time) {
    return duration_text(std::max<std::int64_t>(now - time, 0)) + " ago";
  };
  return {{"Severity", problem.severity},
          {"Kind", problem.kind},
          {"Subject", problem.subject},
          {"Started", ago(problem.started)},
          {"Resolved", problem.resolved == 0 ? "" : ago(problem.resolved)},
          {"Cause", problem.cause},
          {"Remedy", problem.full_remedy()},
          {"Host", problem.host},
          {"Project", problem.project},
          {"CausedBy", problem.caused_by}};
}

class ProblemsCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_flag("-a,--all", with_resolved_, "also list the problems that were resolved recently");
    add_listing_options(app, flags_, "subjects");
  }

  int ask(HerdClient& herd) override {
    const auto answer =
        herd.action(json{{"action", "list-problems"}, {"resolved", with_resolved_}});
    if (!answer && answer.error().field == "action")
      return complain(
          "the agent at " + herd.address().text() + " is too old to list problems: upgrade it",
          exit_code::failed);
    const auto list =
        answer ? struct_from<model::ProblemList>(*answer, "the list of problems") : answer.error();
    if (!list) return complain(list.error());
    Listing listing{{{"Severity", "SEVERITY"},
                     {"Kind", "KIND", true, 1},
                     {"Subject", "SUBJECT", false},
                     {"Started", "STARTED"},
                     {"Resolved", "RESOLVED", with_resolved_},
                     {"Cause", "CAUSE"},
                     {"Remedy", "REMEDY", false},
                     {"Host", "HOST", false},
                     {"Project", "PROJECT", false},
                     {"CausedBy", "CAUSED BY", false}},
                    "Subject",
                    {}};
    for (const model::Problem& problem : list->problems)
      listing.rows.push_back(problem_row(problem, now_nano() / 1'000'000'000));
    return show(listing, flags_);
  }

 private:
  bool with_resolved_ = false;
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_problems_command() {
  return std::make_unique<ProblemsCommand>();
}

}  // namespace dockherd::cli
