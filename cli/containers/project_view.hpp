// Reads what the herd has of Compose projects and stacks, and shows a project as a cluster is
// shown.
#pragma once

#include <map>

#include "cli/containers/service_progress.hpp"
#include "cli/herd/herd_client.hpp"
#include "model/service_spec.hpp"

namespace dockherd::cli {

struct ProjectService {
  explicit ProjectService(json listed, std::vector<json> its_tasks = {})
      : service(std::move(listed)),
        tasks(std::move(its_tasks)),
        spec(member_at(service, {"Spec"})) {}

  const std::string& name() const { return spec.name; }
  const std::string& key() const { return spec.key; }
  ServiceProgress progress() const { return progress_of(service, tasks); }

  json service;
  std::vector<json> tasks;
  model::ServiceSpec spec;
};

using ProjectServices = std::vector<ProjectService>;
using HostNames = std::map<std::string, std::string>;  ///< By the ids of Swarm's nodes.

/// The label for a filter: "com.docker.stack.namespace=shop".
std::string project_selector(const std::string& full_name);

/// By their full names. With `full_name`, that one only.
Result<std::map<std::string, ProjectServices>> read_projects(HerdClient& herd,
                                                             const std::string& full_name = "");
Result<ProjectServices> read_project(HerdClient& herd, const std::string& full_name);
/// The same without tasks, and so without progress.
Result<ProjectServices> read_project_specs(HerdClient& herd, const std::string& full_name);
Result<HostNames> read_host_names(HerdClient& herd);

/// The full name of the caller's project of that name.
Result<std::string> own_project_name(HerdClient& herd, std::string_view name);

/// As `list-clusters` has a cluster, with "project": true. Pure.
json project_as_cluster(const std::string& name, const ProjectServices& services,
                        const HostNames& hosts);

/// The answer to `list-clusters` for that name, or, where there is no such cluster, the same of the
/// project.
Result<json> find_cluster_or_project(HerdClient& herd, std::string_view name);

}  // namespace dockherd::cli
