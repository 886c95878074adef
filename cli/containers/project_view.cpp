#include "cli/containers/project_view.hpp"

#include "base/project_labels.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/output/json_access.hpp"
#include "compose/translation/project_names.hpp"

namespace dockherd::cli {

namespace {

bool is_one_off(const json& service) {
  return member_at(service, {"Spec", "Labels"}).contains(model::one_off_extension);
}

}  // namespace

std::string project_selector(const std::string& full_name) {
  return stack_label + (full_name.empty() ? "" : "=" + full_name);
}

Result<std::map<std::string, ProjectServices>> read_projects(HerdClient& herd,
                                                             const std::string& full_name) {
  const std::string filter = with_labels({project_selector(full_name)});
  auto services = call_api(herd, "GET", "/services?status=1&" + filter);
  if (!services) return services.error();
  auto tasks = services->empty() ? json() : call_api(herd, "GET", "/tasks?" + filter);
  if (!tasks) return tasks.error();
  std::map<std::string, std::vector<json>> by_service;
  for (json& task : *tasks) by_service[text_member(task, "ServiceID")].push_back(std::move(task));
  std::map<std::string, ProjectServices> projects;
  for (const json& service : *services) {
    if (is_one_off(service)) continue;
    projects[text_at(service, {"Spec", "Labels", stack_label})].push_back(
        ProjectService(service, std::move(by_service[text_member(service, "ID")])));
  }
  return projects;
}

Result<ProjectServices> read_project(HerdClient& herd, const std::string& full_name) {
  auto projects = read_projects(herd, full_name);
  if (!projects) return projects.error();
  return std::move((*projects)[full_name]);
}

Result<ProjectServices> read_project_specs(HerdClient& herd, const std::string& full_name) {
  auto listed = call_api(herd, "GET", "/services?" + with_labels({project_selector(full_name)}));
  if (!listed) return listed.error();
  ProjectServices services;
  for (json& service : *listed) {
    if (!is_one_off(service)) services.emplace_back(std::move(service));
  }
  return services;
}

Result<HostNames> read_host_names(HerdClient& herd) {
  const auto nodes = call_api(herd, "GET", "/nodes");
  if (!nodes) return nodes.error();
  HostNames names;
  for (const json& node : *nodes)
    names[text_member(node, "ID")] = text_at(node, {"Description", "Hostname"});
  return names;
}

Result<std::string> own_project_name(HerdClient& herd, std::string_view name) {
  const auto caller = herd.action({{"action", "whoami"}});
  if (!caller) return caller.error();
  return compose::full_project_name(
      name, text_member(*caller, "role") == "operator" ? text_member(*caller, "name") : "");
}

json project_as_cluster(const std::string& name, const ProjectServices& services,
                        const HostNames& hosts) {
  using State = ServiceProgress::State;
  json nodes = json::array(), missing = json::array();
  std::size_t wanted = 0;
  bool has_failed = false, has_trouble = false;
  for (const ProjectService& each : services) {
    const ServiceProgress progress = each.progress();
    wanted += progress.wanted;
    if (progress.state != State::settled) {
      missing.push_back(each.key() + ": " + progress.text());
      has_failed = has_failed || progress.state == State::failed;
      has_trouble = has_trouble || (!progress.trouble.empty() && !progress.waits_for_other);
    }
    for (const json& task : present_tasks(each.tasks)) {
      const auto host = hosts.find(text_member(task, "NodeID"));
      const std::string host_name = host == hosts.end() ? "" : host->second,
                        id = text_at(task, {"Status", "ContainerStatus", "ContainerID"}),
                        state = text_at(task, {"Status", "State"});
      const std::string slot = task.contains("Slot") ? dump_json(task["Slot"]) : "";
      nodes.push_back(
          {{"name", each.key() + "-" + (slot.empty() ? host_name : slot)},
           {"service", each.key()},
           {"host", host_name},
           {"state", id.empty()                                 ? "missing"
                     : state == "complete" || state == "failed" ? "exited"
                                                                : state},
           {"id", id},
           {"completed",
            state == "complete" && (progress.complete > 0 || !progress.next_run.empty())},
           {"container", each.name() + "." + (slot.empty() ? text_member(task, "NodeID") : slot) +
                             "." + text_member(task, "ID")}});
    }
  }
  const char* state = has_failed         ? "failed"
                      : has_trouble      ? "degraded"
                      : !missing.empty() ? "starting"
                      : wanted == 0      ? "stopped"
                                         : "ready";
  return {{"name", name},
          {"project", true},
          {"state", state},
          {"nodes", std::move(nodes)},
          {"missing", std::move(missing)}};
}

Result<json> find_cluster_or_project(HerdClient& herd, std::string_view name) {
  auto answer = herd.action({{"action", "list-clusters"}, {"name", name}});
  if (answer || !is_not_found(answer.error())) return answer;
  const auto full_name = own_project_name(herd, name);
  const auto services = full_name ? read_project(herd, *full_name) : full_name.error();
  if (!services || services->empty()) return answer;
  const auto hosts = read_host_names(herd);
  if (!hosts) return hosts.error();
  json project = project_as_cluster(std::string(name), *services, *hosts);
  project["full_name"] = *full_name;
  return json{{"clusters", json::array({std::move(project)})}};
}

}  // namespace dockherd::cli
