#include "agent/problems/service_problems.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "agent/controllers/projects/release_checks.hpp"
#include "agent/controllers/projects/service_status.hpp"
#include "base/durations.hpp"
#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

/// After this long, a task that is still starting or an update that is still running is a problem.
constexpr std::chrono::minutes max_transition_time{10};
/// An application often crashes a few times until its database answers.
constexpr std::chrono::seconds may_have_recovered_after{5};
constexpr std::int64_t crashes_of_a_loop = 3;
/// With a longer restart delay, a task is meant to run from time to time.
constexpr std::chrono::seconds max_restart_delay_of_a_loop{5};
/// After a rollback the project runs, and a deploy of the old files adds no release to end this.
constexpr std::chrono::hours rollback_listed_for{24};
/// No problem has this id, so what it has caused is never added to the herd's list.
constexpr const char* deploy_in_progress = "deploy";

struct TaskTrouble {
  std::string reason;
  std::string outage = {};  ///< The problem of a host that explains it.
  bool may_have_recovered = false;
  std::string command = {};  ///< What ends it, if that is known.
};

std::optional<TaskTrouble> trouble_of_restarts(const TaskReport& report, Duration age,
                                               const model::RestartPolicy& policy) {
  const bool is_running = report.state == "running";
  if (report.is_unstable && is_running && age > may_have_recovered_after)
    return TaskTrouble{"", "", true};
  if (report.is_unstable)
    return TaskTrouble{"it keeps crashing" +
                       (report.error.empty() ? "" : " (" + report.error + ")")};
  if (report.slow_crashes >= crashes_of_a_loop && age < slow_crash_within)
    return TaskTrouble{fmt::format("a task has crashed {} times in a row", report.slow_crashes)};
  if (report.brief_exits == 0 || report.is_final || policy.delay > max_restart_delay_of_a_loop ||
      (report.state != "complete" && age > brief_run))
    return std::nullopt;
  return TaskTrouble{"it keeps exiting with 0 right after its start", "",
                     report.brief_exits < crashes_of_a_loop};
}

std::optional<TaskTrouble> trouble_of_task(const Service& service, const ServiceTask& task,
                                           const ObservedHerdServices& observed,
                                           const Survey& survey) {
  if (!task.is_wanted() || task.outcome == "complete") return std::nullopt;
  if (!task.outcome.empty()) return TaskTrouble{task.error};
  if (task.host.empty()) return TaskTrouble{task.error, survey.any_outage()};
  if (std::string outage = survey.outage_of(task.host); !outage.empty()) {
    if (service.spec.settings.is_global) return std::nullopt;
    return TaskTrouble{"its host " + task.host + " does not answer", std::move(outage)};
  }
  const SeenTask seen = observed.seen(task);
  if (seen.report == nullptr) return std::nullopt;
  const TaskReport& report = *seen.report;
  if (report.is_paused)
    return TaskTrouble{"its task on " + task.host + " is paused", "", false,
                       "dockherd docker unpause " + service.name_of(task)};
  if (report.state == "running" && report.is_listening && report.addresses.empty())
    return TaskTrouble{"its task on " + task.host + " was disconnected from its networks", "",
                       false, "dockherd docker service update --force " + service.name};
  if (auto trouble = trouble_of_restarts(report, seen.age, service.spec.settings.restart))
    return trouble;
  if (report.state == "running" || task.desired != DesiredState::running) return std::nullopt;
  if (report.is_slow && report.failures > 0)
    return TaskTrouble{"a task has failed and was restarted, and " + report.error};
  if (!report.error.empty() && (!report.is_slow || seen.age > max_transition_time))
    return TaskTrouble{report.error, report.waits_for_data ? survey.any_outage() : ""};
  if (report.state != "complete" && seen.age > max_transition_time)
    return TaskTrouble{"a task is still " + report.state + " on " + task.host};
  if (report.state == "complete") return std::nullopt;
  return TaskTrouble{"", "", true};  // A start neither begins a problem nor ends one.
}

Problem& add_for_service(const Service& service, Problem problem, Survey& survey) {
  problem.project = service.spec.project;
  problem.owner = service.owner;
  return survey.add(std::move(problem));
}

std::vector<std::string> inspection_commands(const Service& service) {
  return {"dockherd docker service ps --no-trunc " + service.name,
          "dockherd docker service logs --tail 50 " + service.name};
}

bool is_being_deployed(const Service& service, const ObservedHerdServices& observed) {
  const auto project = observed.projects.find(service.spec.project);
  return (project != observed.projects.end() && project->second.is_deploying) ||
         (service.update.is_under_way() &&
          std::chrono::milliseconds(observed.now_ms - service.update.started) <
              max_transition_time);
}

/// The id of a volume's problem that already gives this reason; empty if there is none.
std::string volume_problem_with(const std::string& reason, const Survey& survey) {
  const auto& all = survey.problems();
  for (auto each = all.lower_bound(problem_id(problem_kinds::volume_at_risk, ""));
       each != all.end() && each->second.kind == problem_kinds::volume_at_risk.name; ++each) {
    const auto& [id, problem] = *each;
    if (!reason.empty() && problem.cause.contains(reason))
      return problem.caused_by.empty() ? id : problem.caused_by;
  }
  return "";
}

void check_tasks(const Service& service, const ObservedHerdServices& observed, Survey& survey) {
  const std::string subject = subject_of_service(service);
  std::optional<TaskTrouble> worst;
  for (const ServiceTask& task : service.tasks) {
    auto trouble = trouble_of_task(service, task, observed, survey);
    if (!trouble) continue;
    if (trouble->may_have_recovered) {
      survey.undecided.insert(problem_id(problem_kinds::service_down, subject));
    } else if (!worst || trouble->outage.empty()) {
      worst = std::move(trouble);
    }
  }
  if (!worst) return;
  const model::ServiceStatus status =
      status_of_service(service, observed.hosts, observed.seen, false);
  const std::string count = status.running < status.wanted
                                ? fmt::format(" runs {} of {} tasks", status.running, status.wanted)
                                : "";
  Problem& problem =
      add_for_service(service,
                      make_problem(problem_kinds::service_down, subject, Severity::error,
                                   subject + count + ": " + worst->reason,
                                   "Look at its tasks and its log:", inspection_commands(service)),
                      survey);
  for (const std::string& cause :
       {worst->outage, std::string(is_being_deployed(service, observed) ? deploy_in_progress : ""),
        service.spec.volumes.empty() ? "" : volume_problem_with(worst->reason, survey),
        survey.find(problem_kinds::out_of_memory, subject),
        service.update.is_paused() ? survey.find(problem_kinds::update_failed, subject) : "",
        status.ready == 0 && service.release.was_changed && !status.was_rolled_back
            ? survey.find(problem_kinds::release_failed, service.spec.project)
            : ""}) {
    if (problem.caused_by.empty()) problem.caused_by = cause;
  }
  if (!worst->command.empty()) {
    problem.remedy = "Unless that is intended, run:";
    problem.commands = {worst->command};
  }
  if (!worst->outage.empty()) {
    problem.remedy = "See the problem of that host.";
    problem.commands.clear();
  }
  if (status.running > 0) return;
  for (const std::string& route : routes_of_spec(service.spec)) {
    const std::string name = route.substr(0, route.size() - 1);
    add_for_service(
        service,
        make_problem(problem_kinds::route_down, name, Severity::warning,
                     name + " has no healthy container", "See the problem of " + subject + "."),
        survey)
        .caused_by = problem.caused_by.empty() ? problem.id() : problem.caused_by;
  }
}

/// A database exits with 0 when it gets a signal, and then looks like a script that has finished.
/// The sign is a volume that no running task uses any more.
void check_exit(const Service& service, const std::set<std::string>& used_volumes, Survey& survey) {
  const auto is_unused = [&](const model::TaskMount& mount) {
    return !used_volumes.contains(mount.source);
  };
  const auto is_complete = [](const ServiceTask& task) {
    return task.is_wanted() && task.outcome == "complete";
  };
  const bool is_server = service.has_listened || service.spec.has_clients();
  if (!std::ranges::any_of(service.tasks, is_complete) ||
      (!is_server && (service.spec.settings.restart.condition != "on-failure" ||
                      std::ranges::none_of(service.spec.volumes, is_unused))))
    return;
  const std::string subject = subject_of_service(service);
  add_for_service(
      service,
      make_problem(problem_kinds::service_exited, subject,
                   is_server ? Severity::warning : Severity::hint,
                   subject + " has exited with 0, and is not restarted",
                   R"(If it is a server, deploy it with "restart: always". To start it now:)",
                   {"dockherd docker service update --force " + service.name}),
      survey);
}

void check_schedule(const Service& service, const ObservedHerdServices& observed, Survey& survey) {
  const std::string warning =
      status_of_service(service, observed.hosts, observed.seen, false).warning;
  const std::string subject = subject_of_service(service);
  if (service.is_active()) survey.undecided.insert(problem_id(problem_kinds::run_failed, subject));
  if (warning.empty()) return;
  add_for_service(
      service,
      make_problem(problem_kinds::run_failed, subject, Severity::warning, subject + ": " + warning,
                   "Look at its tasks and its log:", inspection_commands(service)),
      survey);
}

void check_update(const Service& service, const ObservedHerdServices& observed, Survey& survey) {
  if (!service.update.is_paused() || observed.projects.contains(service.spec.project)) return;
  const std::string subject = subject_of_service(service);
  add_for_service(service,
                  make_problem(problem_kinds::update_failed, subject, Severity::warning,
                               subject + ": " + service.update.message,
                               "Update it with a version that works, or go back:",
                               {"dockherd docker service rollback " + service.name}),
                  survey);
}

void check_protection(const Service& service, const ObservedHerdServices& observed,
                      Survey& survey) {
  for (const model::TaskMount& mount : service.spec.volumes) {
    const std::string& volume = mount.source;
    if (!mount.is_writable || !mount.is_local || mount.is_one_file ||
        !service.volumes_in_use.contains(volume) || observed.is_protected(volume))
      continue;
    add_for_service(
        service,
        make_problem(problem_kinds::volume_unprotected, volume, Severity::hint,
                     "the volume " + volume + " has neither a standby nor a backup schedule",
                     "To keep a copy on another host:",
                     {"dockherd volume label " + volume + " dockherd.standby=1"}),
        survey);
  }
}

void check_release_outcome(const std::string& name, const ProjectOutcome& project,
                           std::int64_t now_ms, Survey& survey) {
  if (!project.last || project.last->state == model::ReleaseState::succeeded) return;
  const model::ReleaseStatus& release = *project.last;
  const bool was_undone = release.state == model::ReleaseState::rolled_back;
  if (was_undone && std::chrono::milliseconds(now_ms - release.created) > rollback_listed_for)
    return;
  Problem& problem = survey.add(make_problem(
      problem_kinds::release_failed, name, was_undone ? Severity::warning : Severity::error,
      fmt::format("release {} of {} has failed{}{}", release.number, name,
                  was_undone ? " and was rolled back" : "",
                  release.failures.empty() ? "" : ": " + release.failures.front().message),
      "Deploy a version that works. To see the releases:", {"dockherd releases " + name}));
  problem.project = name;
  problem.owner = project.owner;
}

}  // namespace

std::string subject_of_service(const Service& service) {
  return service.spec.project.empty() ? service.name
                                      : service.spec.project + "/" + service.spec.key;
}

void check_services(const ObservedHerdServices& observed, Survey& survey) {
  for (const auto& [name, project] : observed.projects)
    check_release_outcome(name, project, observed.now_ms, survey);
  std::set<std::string> used_volumes, scripts;
  for (const Service* service : observed.services) {
    scripts.merge(one_off_services_in(service->spec));
    if (!service->is_active()) continue;
    for (const model::TaskMount& mount : service->spec.volumes) used_volumes.insert(mount.source);
  }
  for (const Service* service : observed.services) {
    if (service->spec.settings.is_one_off) continue;
    check_protection(*service, observed, survey);
    if (!service->spec.settings.schedule.empty()) {
      check_schedule(*service, observed, survey);
      continue;
    }
    check_update(*service, observed, survey);
    check_tasks(*service, observed, survey);
    if (!scripts.contains(service->name)) check_exit(*service, used_volumes, survey);
  }
}

}  // namespace dockherd::agent
