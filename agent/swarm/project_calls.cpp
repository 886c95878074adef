#include "agent/swarm/project_calls.hpp"

#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/workloads/owners.hpp"

namespace dockherd::agent {

namespace {

Error no_such_project(const std::string& name) {
  return {errc::not_found, "there is no project " + quote_json(shortened(name, 120))};
}

model::ProjectStatus status_of_project(const Project& project, const ObservedServices& services,
                                       bool shows_logs) {
  model::ProjectStatus status;
  const auto note_config = [&status](const std::string& key) {
    if (key.starts_with(configs_prefix)) status.configs.insert(key.substr(configs_prefix.size()));
  };
  for (const StoredRelease& release : project.releases) {
    status.releases.push_back(release.status);
    status.images.insert(release.images.begin(), release.images.end());
    std::ranges::for_each(release.records, note_config);
  }
  if (status.releases.empty()) status.releases.push_back(adopted_release(services));
  for (model::ReleaseStatus& release : status.releases) {
    if (release.state == model::ReleaseState::succeeded) status.current = release.number;
    for (model::ReleaseFailure& failure : release.failures) {
      if (!shows_logs) failure.output.clear();
    }
  }
  for (const auto& [name, service] : services) {
    status.services.push_back(service.status);
    if (!shows_logs) status.services.back().output.clear();
    for (const auto& [hash, revision] : service.record->revisions) {
      status.images.insert(revision.task.image);
      for (const auto& [key, version] : revision.files) note_config(key);
    }
  }
  return status;
}

Result<SwarmAnswer> answer_with_plan(const Result<model::ReleasePlan>& plan) {
  if (!plan) return plan.error();
  return SwarmAnswer{plan->number == 0 ? 200 : 202, *plan};
}

}  // namespace

asio::awaitable<Result<SwarmAnswer>> ProjectCalls::deploy(const SwarmCall& call, Project project) {
  if (auto may = starter_.check_new_project(project, call.caller); !may) co_return may.error();
  auto request = model::read_release_request(call.body);
  if (!request) co_return request.error();
  const auto plan = co_await starter_.deploy(std::move(project), call.caller, *std::move(request));
  co_return answer_with_plan(plan);
}

asio::awaitable<Result<SwarmAnswer>> ProjectCalls::serve(SwarmCall call) {
  if (call.name.empty()) co_return no_such_page();
  const auto project = book_.find(call.name, call.caller);
  if (!project) co_return project.error();
  if (call.is("POST", true, "releases")) co_return co_await deploy(call, *project);
  if (call.method == "DELETE" && herd_.settings.has_strict_deploys &&
      engine_api::query_flag(call.query, "volumes"))
    co_return model::unconfirmed_risks(std::vector(1, model::volume_removal_risk(call.name)));
  const ObservedServices services = book_.services_of(*project);
  if (project->releases.empty() && services.empty()) co_return no_such_project(call.name);
  SwarmAnswer answer;
  if (call.is("GET", true)) {
    answer.body = status_of_project(*project, services, call.caller.role != trust::Role::monitor);
    co_return answer;
  }
  if (call.is("POST", true, "run")) co_return co_await one_offs_.create(call, *project);
  if (call.is("POST", true, "rollback")) {
    if (call.body.is_null()) call.body = json::object();
    const auto request = model::read_rollback_request(call.body);
    if (!request) co_return request.error();
    const auto plan = co_await starter_.roll_back(*project, call.caller, *request);
    co_return answer_with_plan(plan);
  }
  if (!call.is("DELETE", true, "releases")) co_return no_such_page();
  if (!project->releases.empty()) {
    if (auto removed = co_await book_.remove_record(projects_prefix + call.name); !removed)
      co_return removed.error();
  }
  answer.status = 204;
  co_return answer;
}

}  // namespace dockherd::agent
