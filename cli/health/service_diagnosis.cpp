#include "cli/health/service_diagnosis.hpp"

#include "base/json_path.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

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
  for (const json& service : services) {
    const auto error = errors.find(text_member(service, "ID"));
    if (error == errors.end()) continue;
    found.push_back(
        {"services", Verdict::problem,
         "a task of " + text_at(service, {"Spec", "Name"}) + " is not running: " + error->second,
         ""});
  }
  return found;
}

}  // namespace dockherd::cli
