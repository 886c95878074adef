#include "agent/swarm/project_calls.hpp"

#include "agent/controllers/projects/pasted_project.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "base/json_fields.hpp"
#include "base/words.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_projects_of_an_operator = 200, max_project_name_bytes = 255;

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
      status.images.insert(find_text(revision.container(), "Image"));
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

Result<void> ProjectCalls::check_new_project(const SwarmCall& call) const {
  if (!is_alphanumeric(call.name, "_-") || call.name.size() > max_project_name_bytes)
    return Error(errc::bad_request,
                 R"(a project's name must be up to 255 letters, digits, "-" and "_")");
  if (call.caller.is_admin()) return {};
  if (const std::string suffix = compose::full_project_name("", call.caller.name);
      !call.name.ends_with(suffix))
    return Error(errc::not_found, no_such_project(call.name).message +
                                      ": the names of your projects end with " + suffix);
  std::size_t own = 0;
  for (const Store::Version& record : store_.all(projects_prefix))
    own += may_see(call.caller, *record) ? 1u : 0u;
  if (own < max_projects_of_an_operator) return {};
  return swarm_refusal(
      403, "you have " + std::to_string(own) + " projects, as many as an operator may have");
}

asio::awaitable<Result<SwarmAnswer>> ProjectCalls::deploy(const SwarmCall& call, Project project) {
  if (project.releases.empty()) {
    if (auto may = check_new_project(call); !may) co_return may.error();
  }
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
  const ObservedServices services = book_.services_of(*project);
  if (project->releases.empty() && services.empty()) co_return no_such_project(call.name);
  SwarmAnswer answer;
  if (call.is("GET", true)) {
    answer.body = status_of_project(*project, services, call.caller.role != trust::Role::monitor);
    co_return answer;
  }
  if (call.is("POST", true, "rollback")) {
    if (call.body.is_null()) call.body = json::object();
    const JsonReader reader(call.body);
    reader.only({"release"});
    const std::int64_t number = reader.integer("release", 1).value_or(0);
    if (!reader.ok()) co_return reader.error();
    const auto plan = co_await starter_.roll_back(*project, call.caller, number);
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

asio::awaitable<Result<SwarmAnswer>> ProjectCalls::plan_file(SwarmCall call) {
  compose::ProjectFacts facts;
  facts.user = call.caller.name;
  facts.is_operator = !call.caller.is_admin();
  const auto pasted = read_pasted_project(call.body, quota_of(herd_, facts.user), facts);
  if (!pasted) co_return pasted.error();
  const auto project =
      book_.find(compose::names_of_project(pasted->model, facts).full(), call.caller);
  if (!project) co_return project.error();
  for (const auto& [name, service] : book_.services_of(*project))
    compose::keep_facts_of(service.record->spec, facts);
  const auto release = release_of_pasted_project(*pasted, facts);
  if (!release) co_return release.error();
  const auto plan = co_await starter_.deploy(*project, call.caller, release->request);
  if (!plan) co_return plan.error();
  SwarmAnswer answer;
  answer.body = describe_pasted_release(*release, *plan);
  co_return answer;
}

}  // namespace dockherd::agent
