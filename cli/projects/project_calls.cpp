#include "cli/projects/project_calls.hpp"

#include <fmt/format.h>
#include <cstdio>

#include "cli/herd/api_calls.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::milliseconds release_retry_interval{500};

template <typename Answer>
Result<Answer> call_project(HerdClient& herd, const std::string& method, const std::string& path,
                            const json& body) {
  HerdRequest request{method, "/projects/" + path, body.is_null() ? "" : dump_json(body), {}};
  request.repeatable = method == "GET" || member_at(body, {"dry_run"}) == true;
  if (method == "GET") request.time_limit = question_limit;
  const auto reply = herd.call(std::move(request));
  if (!reply) return reply.error();
  if (reply->status < 400)
    return reply->body.empty()
               ? Answer()
               : struct_from<Answer>(json_or_null(reply->body), "the herd's answer");
  Error error = refusal_of(*reply).at_field("");
  // An earlier agent does not know the path, and so is taken for a plain Docker daemon.
  if (error.docker_status == 0) {
    error.message = "the agent at " + herd.address().text() +
                    " is too old for releases: run \"dockherd host upgrade\"";
    error.docker_status = agent_too_old_status;
  }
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
    herd.pause(release_retry_interval);
    if (auto idle = wait_for_turn(herd, project, deadline); !idle) return idle.error();
  }
}

Result<std::string> create_one_off(HerdClient& herd, const ProjectName& project,
                                   const model::OneOffRequest& request) {
  const auto created = call_project<json>(herd, "POST", project.full + "/run", request);
  if (!created) return created.error();
  return find_text(*created, "service");
}

Result<void> wait_for_turn(HerdClient& herd, const ProjectName& project,
                           std::chrono::steady_clock::time_point deadline) {
  for (std::string shown; std::chrono::steady_clock::now() <= deadline;
       herd.pause(release_retry_interval)) {
    const auto status = read_project_status(herd, project);
    if (!status || status->releases.empty() || !status->releases.back().is_in_progress()) return {};
    const model::ReleaseStatus& release = status->releases.back();
    const std::string line = fmt::format(
        R"(waiting: release {}{} is in progress; "dockherd rollback {}" cancels it)",
        release.number, release.user.empty() ? "" : " by " + release.user, project.shown);
    if (std::exchange(shown, line) != line) print_progress(line);
  }
  return Error(errc::timeout, "another release is still in progress, so nothing was changed");
}

Result<void> remove_releases(HerdClient& herd, const std::string& full_name,
                             bool deletes_unconfirmed_volumes) {
  const auto removed = call_project<model::ProjectStatus>(
      herd, "DELETE", full_name + "/releases" + (deletes_unconfirmed_volumes ? "?volumes=1" : ""),
      json());
  if (removed || is_not_found(removed.error()) ||
      removed.error().docker_status == agent_too_old_status)
    return {};
  return removed.error();
}

void print_progress(const std::string& line) {
  print(printable(line) + "\n");
  std::fflush(stdout);
}

void print_plan(const model::ReleasePlan& plan, bool is_dry_run) {
  for (const model::ReleaseChange& change : plan.changes) print_progress(change.text(is_dry_run));
  for (const std::string& warning : plan.warnings) remark(warning);
}

}  // namespace dockherd::cli
