// The create body of a task's container. Pure.
#pragma once

#include <string>
#include <vector>

#include "agent/controllers/services/placeholders.hpp"
#include "agent/controllers/services/service_settings.hpp"

namespace dockherd::agent {

/// A secret or a config, as a task gets it.
struct TaskFile {
  std::string key, id;  ///< Of its record.
  std::string source;   ///< Below task_secrets_folder.
  std::string target;   ///< In the container.
  std::uint32_t mode = 0444, user = 0, group = 0;
};

std::vector<TaskFile> files_of(const TaskRevision& revision, const ServiceTask& task);

/// The network through which all hosts reach the published ports of a service that has no other.
std::string ingress_network_of(const std::string& owner);
/// By name.
std::vector<std::string> networks_of(const TaskRevision& revision);

/// Without the mounts of its files, which the owner could not ask for.
json service_task_body(const TaskContext& context, const ServiceSettings& settings);

}  // namespace dockherd::agent
