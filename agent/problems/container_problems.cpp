#include "agent/problems/container_problems.hpp"

#include <fmt/format.h>

#include "agent/problems/service_problems.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/service_names.hpp"
#include "base/workload_names.hpp"
#include "model/exposed_ports.hpp"

namespace dockherd::agent {

namespace {

/// A kill is over at once, so the problem is resolved when no other has followed for this long.
constexpr std::chrono::minutes memory_kill_listed_for{10};
constexpr std::size_t max_container_problems = 200;

Problem problem_of_fault(const ContainerFault& fault) {
  using enum FaultKind::Affects;
  const FaultKind::Affects affects = fault.kind.affects;
  Problem problem =
      make_problem(affects == data     ? problem_kinds::container_data
                   : affects == routes ? problem_kinds::route_warning
                                       : problem_kinds::container_warning,
                   "", affects == data || affects == standby ? Severity::error : Severity::warning,
                   fault.text, std::string(fault.kind.remedy));
  problem.owner = fault.owner;
  return problem;
}

/// 0, 137 and 143 are the exit codes of a container that has finished or was stopped.
bool has_crashed_for_good(const docker_client::ContainerSummary& container) {
  const auto has_status = [&container](const char* status) {
    return container.raw.contains(status);
  };
  return container.state == "exited" && !has_status("Exited (0)") && !has_status("Exited (137)") &&
         !has_status("Exited (143)");
}

/// Its name; empty if there is none.
std::string service_with_subject(const ServiceBook& services, const std::string& subject) {
  for (const auto& [name, entry] : services.all()) {
    if (subject_of_service(*entry.service) == subject) return name;
  }
  return "";
}

}  // namespace

ContainerProblems::ContainerProblems(Herd& herd, const ServiceBook& services)
    : herd_(herd), services_(services) {
  herd.events.container_event.connect(std::bind_front(&ContainerProblems::note_event, this));
  herd.events.container_listed.connect(std::bind_front(&ContainerProblems::note_listed, this));
  herd.events.container_removed.connect([this](const std::string& id) {
    herd_.faults.erase(id);
    crashes_.forget(id);
    crashed_containers_.erase(id);
    service_labels_.erase(id);
    databases_.erase(id);
  });
}

/// Anybody can put a service's label on a container, so its owner must fit.
const Service* ContainerProblems::service_named(const std::string& label,
                                                const std::string& owner) const {
  const ServiceBook::Entry* const entry = services_.find(label);
  return entry != nullptr && (entry->service->owner == owner || herd_.is_admins(owner))
             ? entry->service.get()
             : nullptr;
}

std::string ContainerProblems::assign(Problem& problem, const std::string& container_name,
                                      const std::string& service_label) const {
  problem.host = herd_.settings.hostname;
  const Service* const service = service_named(service_label, problem.owner);
  problem.subject =
      service == nullptr ? problem.host + "/" + container_name : subject_of_service(*service);
  if (service != nullptr) problem.project = service->spec.project;
  return (service == nullptr ? container_name : problem.subject) + " on " + problem.host;
}

void ContainerProblems::note_event(const docker_client::DockerEvent& event) {
  const auto label = [&event](std::string_view name) {
    const auto found = event.attributes.find(std::string(name));
    return found == event.attributes.end() ? std::string() : found->second;
  };
  if (is_task(event.name, label(task_label))) return;  // Its job reports its failures.
  if (label(swarm_service_label).empty()) crashes_.note(event, herd_.clock.now());
  if (event.action != "oom" || kills_.size() >= max_container_problems) return;
  Problem problem = make_problem(problem_kinds::out_of_memory, "", Severity::error, "",
                                 "Raise its memory limit, or reduce what it uses.");
  problem.owner = label(trust::owner_label);
  problem.cause = "a process of " + assign(problem, event.name, label(swarm_service_label)) +
                  " was killed for lack of memory";
  MemoryKill& kill = kills_[problem.subject];
  const Service* const service = service_named(label(swarm_service_label), problem.owner);
  kill = {std::move(problem), herd_.clock.now(), service == nullptr ? "" : service->name};
}

void ContainerProblems::note_listed(const docker_client::ContainerSummary& container) {
  if (const auto label = container.labels.find(swarm_service_label);
      label != container.labels.end())
    service_labels_[container.id] = label->second;
  crashed_containers_.erase(container.id);
  if (has_crashed_for_good(container)) crashed_containers_.insert(container.id);
  databases_.erase(container.id);
  const bool publishes =
      container.raw.contains("\"PublicPort\"") || container.labels.contains(service_task_label);
  if (container.state != "running" || !publishes || databases_.size() >= max_container_problems)
    return;
  json entry = json_or_null(container.raw);
  const auto is_database = [](const model::ExposedPort& port) {
    return !model::database_at(port.container_port).empty();
  };
  if (!entry.is_object() ||
      std::ranges::none_of(model::exposed_ports(json::array(), json::array({entry})), is_database))
    return;
  entry.erase("Status");  // It has the container's age, and would make each report a new one.
  databases_[container.id] = std::move(entry);
}

std::vector<json> ContainerProblems::databases() const {
  std::vector<json> entries;
  entries.reserve(databases_.size());
  for (const auto& [id, entry] : databases_) entries.push_back(entry);
  return entries;
}

Problem ContainerProblems::problem_of_loop(const CrashLoop& loop) const {
  const std::string name = herd_.name_of(loop.container);
  Problem problem =
      make_problem(problem_kinds::container_crashing, "", Severity::warning, "",
                   "Fix it or remove it. To see its log:", {"dockherd logs --tail 50 " + name});
  problem.owner = loop.owner;
  problem.cause = assign(problem, name, "") + " keeps crashing";
  if (!loop.exit_code.empty()) problem.cause += ", with exit code " + loop.exit_code;
  if (kills_.contains(problem.subject))
    problem.caused_by = problem_id(problem_kinds::out_of_memory, problem.subject);
  return problem;
}

void ContainerProblems::resume(const ProblemLedger& ledger) {
  const TimePoint now = herd_.clock.now();
  const std::int64_t started =
      wall_seconds(herd_) - std::chrono::ceil<std::chrono::seconds>(now - herd_.started).count();
  for (const LedgerEntry& entry : ledger.entries) {
    const Problem& problem = entry.problem;
    if (!entry.is_open() || problem.host != herd_.settings.hostname || problem.started > started)
      continue;
    if (problem.kind == problem_kinds::out_of_memory.name &&
        resumed_problems_.insert(problem.id()).second)
      kills_.try_emplace(
          problem.subject,
          MemoryKill{problem, herd_.started, service_with_subject(services_, problem.subject)});
    if (problem.kind != problem_kinds::container_crashing.name) continue;
    const Resolution named =
        herd_.directory.named(problem.subject.substr(problem.subject.rfind('/') + 1));
    for (const ContainerLocation& each : named.candidates) {
      if (each.node == herd_.self() && resumed_problems_.insert(problem.id()).second)
        crashes_.resume({each.id, problem.owner, ""}, !crashed_containers_.contains(each.id), now);
    }
  }
}

std::vector<Problem> ContainerProblems::find() {
  const TimePoint now = herd_.clock.now();
  std::erase_if(kills_, [&](const auto& each) {
    const MemoryKill& kill = each.second;
    return now - kill.time > memory_kill_listed_for ||
           (!kill.service.empty() && services_.find(kill.service) == nullptr);
  });
  std::vector<Problem> problems;
  problems.reserve(kills_.size());
  for (const auto& [subject, kill] : kills_) problems.push_back(kill.problem);
  for (const auto& [id, faults] : herd_.faults) {
    const auto label = service_labels_.find(id);
    for (const auto& [kind, fault] : faults) {
      if (problems.size() >= max_container_problems) return problems;
      Problem& problem = problems.emplace_back(problem_of_fault(fault));
      const std::string place =
          assign(problem, herd_.name_of(id), label == service_labels_.end() ? "" : label->second);
      problem.cause.insert(0, place + ": ");
      problem.subject += fmt::format(" ({})", kind);
    }
  }
  for (const CrashLoop& loop : crashes_.loops(now)) {
    if (problems.size() < max_container_problems) problems.push_back(problem_of_loop(loop));
  }
  return problems;
}

}  // namespace dockherd::agent
