#include "agent/api/herd_surveyor.hpp"

#include "agent/controllers/services/project_record.hpp"
#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/problems/job_problems.hpp"
#include "agent/problems/link_problems.hpp"
#include "agent/problems/network_problems.hpp"
#include "agent/problems/route_problems.hpp"
#include "agent/problems/service_problems.hpp"
#include "agent/problems/volume_problems.hpp"
#include "engine_api/herd/host_failures.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds ping_timeout{5}, volume_measuring_timeout{20};

/// Reads only the last two releases, as this runs for all projects every few seconds.
ProjectOutcome outcome_in(const Record& record) {
  ProjectOutcome outcome;
  outcome.owner = find_text(record.body, "owner");
  const json& releases = member_at(record.body, {"releases"});
  for (auto each = releases.rbegin(); each != releases.rend() && !outcome.last; ++each) {
    auto status = struct_from<model::ReleaseStatus>(member_at(*each, {"status"}), record.key);
    if (!status) break;
    outcome.is_deploying |= status->is_in_progress();
    if (!status->is_in_progress()) outcome.last = *std::move(status);
  }
  return outcome;
}

}  // namespace

void HerdSurveyor::check_names(Survey& survey) const {
  std::vector<std::string> names;
  for (const auto& [name, containers] : herd_.name_collisions.standing()) {
    std::vector<std::string> hosts;
    hosts.reserve(containers.candidates.size());
    for (const ContainerLocation& each : containers.candidates)
      hosts.push_back(herd_.hostname_of(each.node));
    std::ranges::sort(hosts);
    names.push_back(name + " (" + abridged_list(hosts) + ")");
  }
  if (!names.empty())
    survey.add(
        make_problem(problem_kinds::duplicate_names, "herd", Severity::hint,
                     "containers on several hosts have the same name: " + abridged_list(names),
                     "Refer to such a container as HOST/NAME."));
  survey.pass("names", "all container names are unique");
}

void HerdSurveyor::check_known_state(const json& volumes, Survey& survey) {
  const HealthByHost& reports = reporter_.reports();
  check_hosts(reports, absences_.absent_hosts(), survey);
  if (survey.depth != SurveyDepth::quick) check_round_trips(reports, survey);
  check_networks(reports, survey);
  check_firewalls(reports, survey);
  check_exposure(reports, survey);
  check_names(survey);
  check_volumes(volume_rows_in(volumes), survey);
  std::vector<const Job*> jobs;
  for (const auto& [name, entry] : jobs_.read()) jobs.push_back(entry.job.get());
  check_scheduled_jobs(jobs, survey);

  ObservedHerdServices observed;
  std::set<std::string> task_containers;
  for (const auto& [name, entry] : services_.all()) {
    if (!entry.service->is_removed) observed.services.push_back(entry.service.get());
    for (const ServiceTask& task : entry.service->tasks) {
      if (const TaskReport* const report = tasks_.last_of(task))
        task_containers.insert(report->container);
    }
  }
  for (const Store::Version& record : store_.all(projects_prefix))
    observed.projects[record->key.substr(projects_prefix.size())] = outcome_in(*record);
  if (!observed.services.empty()) observed.hosts = hosts_.all();
  observed.seen = std::bind_front(&TaskTable::seen, &tasks_);
  observed.is_protected = [this](const std::string& volume) {
    return volumes_.with_volume(volume) != nullptr;
  };
  observed.now_ms = wall_milliseconds(herd_.clock);
  check_services(observed, survey);
  check_http_routes(route_rows_in(routes_.list({}), task_containers), observed.now_ms / 1'000,
                    survey);
}

/// Streams go from agent to agent by HTTP, on another port than the bus. Returns the errors by
/// host.
asio::awaitable<std::map<std::string, std::string>> HerdSurveyor::ping_daemons() {
  std::vector<engine_api::HerdNode> nodes = daemons_.hosts().nodes();
  std::erase_if(nodes,
                [](const engine_api::HerdNode& node) { return node.self || !node.daemon_up; });
  engine_api::NodeCall ping("GET", "/_ping");
  const auto answers = co_await engine_api::call_nodes(
      daemons_.api(), std::move(nodes), std::move(ping), herd_.clock.now() + ping_timeout);
  std::map<std::string, std::string> errors;
  for (const engine_api::HostAnswer& answer : answers) {
    if (answer.status >= 500) errors[answer.hostname] = engine_api::failure_of(answer).message;
  }
  co_return errors;
}

asio::awaitable<json> HerdSurveyor::find_volume_conflicts(std::vector<std::string>& unmeasured) {
  const std::vector<engine_api::HerdNode> nodes = daemons_.hosts().nodes();
  if (nodes.size() == 1) co_return json::array();
  auto usages = co_await engine_api::volume_usages(daemons_.api(), nodes,
                                                   herd_.clock.now() + volume_measuring_timeout);
  std::map<std::string, engine_api::VolumeUsages> by_host;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (auto& usage = usages[i]) {
      by_host[nodes[i].view.name] = *std::move(usage);
    } else {
      unmeasured.push_back(nodes[i].view.name);
    }
  }
  co_return engine_api::volume_conflicts(by_host);
}

/// All waiting comes first, so that the rules see the state of one moment.
asio::awaitable<Survey> HerdSurveyor::survey(SurveyDepth depth) {
  json conflicts = json::array(), volumes;
  HostReporter::Answers answers;
  std::vector<std::string> unmeasured;
  Survey survey;
  survey.observer = herd_.settings.hostname;
  survey.depth = depth;
  if (depth == SurveyDepth::sizes) conflicts = co_await find_volume_conflicts(unmeasured);
  if (depth == SurveyDepth::quick) {
    volumes = co_await volume_list_.list_groups();
  } else {
    answers = co_await reporter_.refresh();
    auto errors = co_await ping_daemons();
    answers.errors.merge(errors);
    const trust::Principal admin;
    const json listed = co_await volume_list_.list(admin, "", std::nullopt);
    volumes = listed.at("volumes");
    for (const json& host : listed.at("missing"))
      survey.unobserved_hosts.insert(find_text(host, "dockerInstance"));
  }
  check_known_state(volumes, survey);
  check_clocks(answers.clocks, survey);
  for (const auto& [host, error] : answers.errors) {
    if (survey.outage_of(host).empty() &&
        broken_link_between(survey.observer, host, survey).empty())
      survey.add(unreachable_host(herd_.settings.hostname, host, error));
    survey.unobserved_hosts.insert(host);
  }
  check_volume_conflicts(volume_conflicts_in(conflicts), survey);
  if (!unmeasured.empty())
    survey.add(make_problem(problem_kinds::volume_conflict, "unmeasured hosts", Severity::hint,
                            "the volumes of " + abridged_list(unmeasured) +
                                " were not compared, because measuring their sizes timed out",
                            ""));
  // Without the sizes of all hosts, no conflict counts as resolved.
  if (!unmeasured.empty() || !survey.any_outage().empty())
    survey.depth = std::min(depth, SurveyDepth::daemons);
  co_return survey;
}

}  // namespace dockherd::agent
