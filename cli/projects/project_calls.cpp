#include "cli/projects/project_calls.hpp"

#include <cstdio>

#include "cli/herd/api_calls.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::milliseconds release_retry_interval{500};

template <typename Answer>
Result<Answer> call_project(HerdClient& herd, const char* method, const std::string& path,
                            const json& body) {
  const auto answer = call_api(herd, method, "/projects/" + path, body);
  if (answer) return struct_from<Answer>(*answer, "the herd's answer");
  Error error = answer.error();
  // Earlier agents answer as Docker does to a path that it does not know.
  if (is_not_found(error) && error.message.find("no project") == std::string::npos)
    error.message = "the agent at " + herd.address().text() +
                    " is too old for releases: run \"dockherd host upgrade\"";
  return error;
}

}  // namespace

Result<model::ProjectStatus> read_project_status(HerdClient& herd, const ProjectName& project) {
  return call_project<model::ProjectStatus>(herd, "GET", project.full, json());
}

Result<model::ReleasePlan> request_release(HerdClient& herd, const ProjectName& project,
                                           const char* action, const json& body,
                                           std::chrono::seconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (;;) {
    auto plan = call_project<model::ReleasePlan>(herd, "POST", project.full + "/" + action, body);
    if (plan || plan.error().docker_status != model::release_in_progress_status) return plan;
    print_progress("waiting: " + plan.error().message + " (\"dockherd rollback " + project.shown +
                   "\" cancels it)");
    for (bool is_busy = true; is_busy;) {
      if (std::chrono::steady_clock::now() > deadline)
        return Error(errc::timeout, plan.error().message + ", so yours was not started");
      herd.pause(release_retry_interval);
      const auto status = read_project_status(herd, project);
      is_busy =
          status && std::ranges::any_of(status->releases, &model::ReleaseStatus::is_in_progress);
    }
  }
}

void print_progress(const std::string& line) {
  print(printable(line) + "\n");
  std::fflush(stdout);
}

void print_plan(const model::ReleasePlan& plan, bool is_dry_run) {
  for (const model::ReleaseChange& change : plan.changes) print_progress(change.text(is_dry_run));
  for (const std::string& warning : plan.warnings) remark(warning);
}

Result<void> confirm_risks(const std::vector<std::string>& risks, bool asks) {
  for (const std::string& risk : risks) remark("warning: " + risk);
  if (risks.empty() || !asks || !somebody_watches() || confirm("Continue?")) return {};
  return Error(errc::declined, "nothing was changed");
}

}  // namespace dockherd::cli
