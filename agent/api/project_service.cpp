#include "agent/api/project_service.hpp"

#include <fmt/format.h>

#include "agent/controllers/workloads/fields.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "base/swarm_paths.hpp"
#include "compose/translation/project_names.hpp"
#include "docker_client/docker_requests.hpp"
#include "model/project_status.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds release_action_poll_interval{200};
constexpr std::chrono::minutes release_action_timeout{30};

/// Nothing while the outcome is open.
std::optional<Result<void>> outcome_of_plan(const model::ReleasePlan& plan,
                                            const model::ProjectStatus& status) {
  if (plan.number == 0) {
    for (const model::ServiceStatus& service : status.services) {
      if (service.state >= model::ServiceState::failing)
        return conflict("nothing has changed, but " + service.key +
                        " is failing: " + service.message);
      if (service.state != model::ServiceState::ready) return std::nullopt;
    }
    return Result<void>();
  }
  const auto release =
      std::ranges::find(status.releases, plan.number, &model::ReleaseStatus::number);
  if (release == status.releases.end() || release->is_in_progress()) return std::nullopt;
  if (release->state ==
      (plan.cancels ? model::ReleaseState::rolled_back : model::ReleaseState::succeeded))
    return Result<void>();
  std::string message =
      fmt::format("release {}: {}", release->number, json(release->state).get<std::string>());
  for (const model::ReleaseFailure& failure : release->failures)
    message += "\n" + failure.message + "\n" + failure.output;
  return conflict(std::move(message));
}

}  // namespace

bool ProjectService::serves(const WorkloadAction& action) {
  return action.operation == "deploy" || action.operation == "rollback" ||
         action.operation == "list-releases";
}

/// Waits while another release is in progress.
asio::awaitable<Result<json>> ProjectService::call_in_turn(engine_api::SwarmRequest request,
                                                           TimePoint deadline) {
  for (;;) {
    const auto answer = co_await daemons_.api().swarm->call(request);
    if (answer) co_return answer->body;
    if (answer.error().docker_status != model::release_in_progress_status ||
        herd_.clock.now() >= deadline)
      co_return answer.error();
    co_await herd_.clock.sleep_for(std::chrono::seconds(1));
  }
}

asio::awaitable<Result<void>> ProjectService::wait_for_release(engine_api::SwarmRequest question,
                                                               json plan, TimePoint deadline) {
  const auto started = plan.get<model::ReleasePlan>();
  while (herd_.clock.now() < deadline) {
    const auto status = co_await call_in_turn(question, deadline);
    if (!status) co_return status.error();
    if (auto outcome = outcome_of_plan(started, status->get<model::ProjectStatus>()))
      co_return *outcome;
    co_await herd_.clock.sleep_for(release_action_poll_interval);
  }
  co_return Error(errc::timeout,
                  "the release is still in progress, and the herd continues with it");
}

asio::awaitable<Result<json>> ProjectService::serve(WorkloadAction action,
                                                    trust::Principal caller) {
  Fields given(action.fields);
  const std::string name = given.text("name");
  const bool waits = !given.flag("dry_run") && (!given.has("wait") || given.flag("wait"));
  const bool is_confirmed = given.flag("yes");
  given.expect(!name.empty() || action.operation == "deploy", "name", "the name of a project");
  if (auto read = given.verdict(); !read) co_return read.error();
  co_await daemons_.api().swarm->wait_until_known();
  const bool is_operator = caller.role == trust::Role::operator_;
  engine_api::SwarmRequest question{
      "GET", "/projects/" + docker_client::url_encode(
                                compose::full_project_name(name, is_operator ? caller.name : ""))};
  question.caller = std::move(caller);
  const TimePoint deadline = herd_.clock.now() + release_action_timeout;
  if (action.operation == "list-releases") {
    auto status = co_await call_in_turn(question, deadline);
    if (status) {
      for (const char* internal : {"images", "configs"}) status->erase(internal);
    }
    co_return status;
  }
  engine_api::SwarmRequest request = question;
  request.method = "POST";
  request.path =
      action.operation == "deploy" ? std::string(compose_deploy_path) : question.path + "/rollback";
  request.body = action.fields;
  request.body.erase("wait");
  if (action.operation == "rollback") {
    request.body["accepts_risks"] = is_confirmed;
    for (const char* field : {"name", "yes"}) request.body.erase(field);
  } else if (name.empty() && !question.caller.project.empty()) {
    request.body["name"] = question.caller.project;
  }
  const TimePoint turn_deadline = waits ? deadline : herd_.clock.now();
  const auto plan = co_await call_in_turn(std::move(request), turn_deadline);
  if (!plan || !waits) co_return plan;
  if (plan->contains("project")) question.path = "/projects/" + find_text(*plan, "project");
  if (auto served = co_await wait_for_release(question, *plan, deadline); !served)
    co_return served.error();
  co_return plan;
}

}  // namespace dockherd::agent
