// `dockherd releases` and `dockherd rollback`.
#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/time_text.hpp"
#include "cli/projects/local_project.hpp"
#include "cli/projects/project_commands.hpp"
#include "cli/projects/project_wait.hpp"

namespace dockherd::cli {

namespace {

json release_row(const model::ReleaseStatus& release, bool is_current, bool is_whole) {
  constexpr std::size_t date_length = 10, time_length = 8, max_changes_length = 70;
  const std::string time = local_time_text(release.created * 1'000'000);
  std::string changes = join(release.changes, "; ");
  if (release.restores != 0) changes = "rollback to " + std::to_string(release.restores);
  if (release.was_adopted) changes = "(deployed without a release)";
  return {{"Number", std::to_string(release.number)},
          {"Time", time.substr(0, date_length) + " " + time.substr(date_length + 1, time_length)},
          {"User", release.user},
          {"Commit", release.commit},
          {"Outcome", is_current ? json("current") : json(release.state)},
          {"Changes", is_whole ? changes : shortened(changes, max_changes_length)}};
}

/// Both take [PROJECT] [N]. In a project's folder, a number alone is N.
class ReleaseCommand : public HerdCommand {
 protected:
  void declare_arguments(CLI::App& app, const char* number_help) {
    app.add_option("PROJECT", project_, "the project's name (default: the one in this folder)");
    app.add_option("-p,--project-name", named_, "the same as PROJECT")->type_name("NAME");
    app.add_option("N", number_, number_help)->check(CLI::Range(1, 1'000'000'000).description(""));
  }

  int ask(HerdClient& herd) final {
    if (number_ == 0 && digits_of(project_) > 0 && (!named_.empty() || find_local_project({})))
      number_ = digits_of(std::exchange(project_, ""));
    if (!named_.empty() && !project_.empty())
      return complain("PROJECT and -p cannot be used together", exit_code::usage);
    const auto project = find_project_name(herd, named_.empty() ? project_ : named_);
    return project ? run_for(herd, *project, number_) : complain(project.error());
  }

  /// `number` is 0 if none is given.
  virtual int run_for(HerdClient& herd, const ProjectName& project, std::int64_t number) = 0;

 private:
  std::string project_;
  std::string named_;  // With -p.
  std::int64_t number_ = 0;
};

class ReleasesCommand final : public ReleaseCommand {
 protected:
  void declare_own(CLI::App& app) override {
    declare_arguments(app, "show this release's changes, and why it failed");
    add_listing_options(app, flags_, "numbers");
  }

  int run_for(HerdClient& herd, const ProjectName& project, std::int64_t number) override {
    const auto status = read_project_status(herd, project);
    if (!status) return complain(status.error());
    if (number != 0) return show_one(*status, number);
    Listing listing;
    listing.columns = {{"Number", "RELEASE"},  {"Time", "TIME"},
                       {"User", "USER"},       {"Commit", "COMMIT", true, 1},
                       {"Outcome", "OUTCOME"}, {"Changes", "CHANGES"}};
    listing.key = "Number";
    for (const model::ReleaseStatus& release : status->releases) {
      const bool is_current = release.number == status->current &&
                              status->releases.back().state != model::ReleaseState::failed;
      listing.rows.push_back(release_row(release, is_current, flags_.whole || flags_.format));
    }
    return show(listing, flags_);
  }

 private:
  static int show_one(const model::ProjectStatus& status, std::int64_t number) {
    const auto release = std::ranges::find(status.releases, number, &model::ReleaseStatus::number);
    if (release == status.releases.end())
      return complain(fmt::format("there is no release {}", number), exit_code::failed);
    print_progress(fmt::format("release {}: {}", number, json(release->state).get<std::string>()));
    for (const std::string& change : release->changes) print_progress(change);
    for (const model::ReleaseFailure& failure : release->failures) print_failure(failure);
    return exit_code::done;
  }

  ListingFlags flags_;
};

class RollbackCommand final : public ReleaseCommand {
 protected:
  void declare_own(CLI::App& app) override {
    declare_arguments(app, "the release to go back to (default: the previous one)");
    app.add_option("--timeout", seconds_, "how long to wait (default: 600)")
        ->type_name("SECONDS")
        ->transform(in_seconds);
    risks_.declare(app, "another project's route");
  }

  int run_for(HerdClient& herd, const ProjectName& project, std::int64_t number) override {
    model::RollbackRequest request{number, true};
    const std::chrono::seconds timeout(seconds_);
    const auto preview = request_release(herd, project, "rollback", request, timeout);
    const auto accepted = preview ? risks_.confirm_risks(preview->risks) : preview.error();
    if (!accepted) return complain(accepted.error());
    request = {number, false, *accepted};
    const auto plan = request_release(herd, project, "rollback", request, timeout);
    if (!plan) return complain(plan.error());
    print_progress(plan->cancels ? fmt::format("canceling release {}", plan->number)
                                 : fmt::format("going back to release {}", plan->restores));
    print_plan(*plan, false);
    if (plan->number == 0) print_progress("nothing has changed");
    remark("data is not rolled back: volumes and databases stay as they are");
    return wait_for_project(herd, {project, timeout, plan->number, plan->cancels});
  }

 private:
  int seconds_ = 600;
  RiskOptions risks_;
};

}  // namespace

std::unique_ptr<Command> make_releases_command() {
  return std::make_unique<ReleasesCommand>();
}

std::unique_ptr<Command> make_rollback_command() {
  return std::make_unique<RollbackCommand>();
}

}  // namespace dockherd::cli
