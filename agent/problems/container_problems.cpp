#include "agent/problems/container_problems.hpp"

#include <fmt/format.h>

#include "agent/problems/service_problems.hpp"
#include "base/service_names.hpp"
#include "base/workload_names.hpp"
#include "model/exposed_ports.hpp"

namespace dockherd::agent {

namespace {

/// A kill is over at once, so the problem is resolved when no other has followed for this long.
constexpr std::chrono::minutes memory_kill_listed_for{10};
constexpr std::size_t max_container_problems = 200;

Problem problem_of_warning(const std::string& warning_kind, std::string subject,
                           std::string cause) {
  const bool is_of_route = warning_kind == "routes" || warning_kind == "unserved route" ||
                           warning_kind == "closed port" || warning_kind == "passwords";
  const bool endangers_data = warning_kind == "data" || warning_kind == "standby";
  return make_problem(warning_kind == "data" ? problem_kinds::container_data
                      : is_of_route          ? problem_kinds::route_warning
                                             : problem_kinds::container_warning,
                      std::move(subject), endangers_data ? Severity::error : Severity::warning,
                      std::move(cause), "");
}

}  // namespace

ContainerProblems::ContainerProblems(Herd& herd, const ServiceBook& services)
    : herd_(herd), services_(services) {
  herd.events.container_event.connect(std::bind_front(&ContainerProblems::note_event, this));
  herd.events.container_listed.connect(std::bind_front(&ContainerProblems::note_listed, this));
  herd.events.container_removed.connect([this](const std::string& id) { databases_.erase(id); });
}

void ContainerProblems::note_event(const docker_client::DockerEvent& event) {
  if (event.action != "oom" || kills_.size() >= max_container_problems) return;
  const json labels = event.attributes;
  if (is_task(event.name, find_text(labels, task_label))) return;  // Its job reports that.
  const std::string& host = herd_.settings.hostname;
  const ServiceBook::Entry* const entry = services_.find(find_text(labels, swarm_service_label));
  const std::string owner = find_text(labels, trust::owner_label);
  // Anybody can put a service's label on a container.
  const Service* const service =
      entry != nullptr && (entry->service->owner == owner || herd_.is_admins(owner))
          ? entry->service.get()
          : nullptr;
  const std::string name = service == nullptr ? event.name : subject_of_service(*service);
  Problem problem = make_problem(
      problem_kinds::out_of_memory, service == nullptr ? host + "/" + name : name, Severity::error,
      fmt::format("a process of {} on {} was killed for lack of memory", name, host),
      "Raise its memory limit, or reduce what it uses.");
  problem.host = host;
  problem.owner = owner;
  if (service != nullptr) problem.project = service->spec.project;
  MemoryKill& kill = kills_[problem.subject];
  kill = {std::move(problem), herd_.clock.now()};
}

void ContainerProblems::note_listed(const docker_client::ContainerSummary& container) {
  databases_.erase(container.id);
  const bool publishes = container.raw.find("\"PublicPort\"") != std::string::npos ||
                         container.labels.contains(service_task_label);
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

std::vector<Problem> ContainerProblems::find() {
  const TimePoint now = herd_.clock.now();
  std::erase_if(
      kills_, [now](const auto& each) { return now - each.second.time > memory_kill_listed_for; });
  std::vector<Problem> problems;
  problems.reserve(kills_.size());
  for (const auto& [subject, kill] : kills_) problems.push_back(kill.problem);
  const std::string& host = herd_.settings.hostname;
  for (const auto& [id, warnings] : herd_.warnings) {
    for (const auto& [kind, text] : warnings.by_kind) {
      if (problems.size() >= max_container_problems) return problems;
      const std::string name = herd_.name_of(id);
      Problem& problem = problems.emplace_back(
          problem_of_warning(kind, fmt::format("{}/{} ({})", host, name, kind),
                             fmt::format("{} on {}: {}", name, host, text)));
      problem.host = host;
      problem.owner = warnings.owner;
    }
  }
  return problems;
}

}  // namespace dockherd::agent
