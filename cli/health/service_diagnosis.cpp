#include "cli/health/service_diagnosis.hpp"

#include "base/json_path.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

namespace {

std::vector<std::string> volumes_of_task(const json& task) {
  std::vector<std::string> names;
  for (const json& mount : member_at(task, {"Spec", "ContainerSpec", "Mounts"})) {
    if (text_member(mount, "Type") == "volume" && mount.contains("Source"))
      names.push_back(text_member(mount, "Source"));
  }
  return names;
}

/// A database exits with 0 when it gets a signal, and then looks like a script that has finished.
/// Returns the ids of services that have completed and left a volume that nothing else uses.
std::set<std::string> possibly_stopped_servers(const json& tasks) {
  std::set<std::string> used, services;
  for (const json& task : tasks) {
    if (text_at(task, {"Status", "State"}) != "running") continue;
    for (std::string& name : volumes_of_task(task)) used.insert(std::move(name));
  }
  const auto is_unused = [&used](const std::string& name) { return !used.contains(name); };
  for (const json& task : tasks) {
    if (text_at(task, {"Status", "State"}) == "complete" && !task.contains("JobIteration") &&
        text_at(task, {"Spec", "RestartPolicy", "Condition"}) == "on-failure" &&
        std::ranges::any_of(volumes_of_task(task), is_unused))
      services.insert(text_member(task, "ServiceID"));
  }
  return services;
}

}  // namespace

Findings check_records(const json& nodes) {
  Findings found;
  std::set<json> remedies;
  for (const json& node : nodes) {
    for (const json& each : list_member(node, "store_findings")) {
      const bool is_problem = member(each, "is_problem") == true;
      const json& commands = member(each, "commands");
      // All hosts report a record that waits for a lost host.
      if (is_problem && !commands.empty() && !remedies.insert(commands).second) continue;
      found.push_back({"records", is_problem ? Verdict::problem : Verdict::warning,
                       text_member(node, "hostname") + " " + text_member(each, "text"),
                       text_member(each, "advice"), strings_in(commands)});
    }
  }
  return found;
}

Findings check_tasks(const json& services, const json& tasks) {
  std::map<std::string, std::string> errors;
  for (const json& task : tasks) {
    const std::string error = text_at(task, {"Status", "Err"});
    if (!error.empty() && text_member(task, "DesiredState") == "running" &&
        text_at(task, {"Status", "State"}) != "running")
      errors[text_member(task, "ServiceID")] = error;
  }
  Findings found;
  const std::set<std::string> stopped = possibly_stopped_servers(tasks);
  for (const json& service : services) {
    const std::string id = text_member(service, "ID"), name = text_at(service, {"Spec", "Name"});
    if (errors.contains(id)) {
      found.push_back({"services", Verdict::problem,
                       "a task of " + name + " is not running: " + errors[id], ""});
    } else if (stopped.contains(id)) {
      found.push_back({"services",
                       Verdict::warning,
                       name + " has exited with 0, and is not restarted",
                       R"(If it is a server, deploy it with "restart: always". To start it now:)",
                       {"docker service update --force " + name}});
    }
  }
  return found;
}

}  // namespace dockherd::cli
