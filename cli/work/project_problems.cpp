#include "cli/work/project_problems.hpp"

#include <set>

namespace dockherd::cli {

Result<ProjectProblems> ProjectProblems::read(HerdClient& herd) {
  const auto answer = herd.action(json{{"action", "list-problems"}});
  if (!answer && answer.error().field == "action") return ProjectProblems();
  auto list =
      answer ? struct_from<model::ProblemList>(*answer, "the list of problems") : answer.error();
  if (!list) return list.error();
  ProjectProblems read;
  read.problems_ = std::move(list->problems);
  std::set<std::string> down;
  for (const model::Problem& problem : read.problems_) {
    if (problem.kind == "host-missing") down.insert(problem.subject);
  }
  if (down.empty()) return read;
  const auto nodes = herd.action(json{{"action", "list-nodes"}});
  auto names = nodes ? read_host_names(herd) : nodes.error();
  if (!names) return names.error();
  // A problem is resolved only some seconds after its host has returned.
  for (const json& node : member_at(*nodes, {"nodes"})) {
    if (node.contains("agent_version")) down.erase(find_text(node, "hostname"));
  }
  read.down_hosts_ = *std::move(names);
  std::erase_if(read.down_hosts_,
                [&down](const auto& each) { return !down.contains(each.second); });
  return read;
}

void ProjectProblems::mark_tasks_of_down_hosts(ProjectServices& services) const {
  for (ProjectService& service : services) {
    for (json& task : service.tasks) {
      const auto host = down_hosts_.find(find_text(task, "NodeID"));
      if (host == down_hosts_.end() || text_at(task, {"Status", "State"}) != "running") continue;
      task["Status"].update(
          {{"State", "pending"}, {"Err", "its host " + host->second + " does not answer"}});
      const std::uint64_t running = amount_at(service.service, {"ServiceStatus", "RunningTasks"});
      if (running > 0 && find_text(task, "DesiredState") != "shutdown")
        service.service["ServiceStatus"]["RunningTasks"] = running - 1;
    }
  }
}

std::string ProjectProblems::remark_for(const std::string& full_name) const {
  const auto found = std::ranges::find(problems_, full_name, &model::Problem::project);
  return found == problems_.end() || found->severity == model::Severity::hint ? "" : found->cause;
}

}  // namespace dockherd::cli
