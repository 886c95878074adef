// The create body of a task's container. Pure.
#pragma once

#include <string>
#include <vector>

#include "agent/controllers/services/task_context.hpp"
#include "model/service_settings.hpp"

namespace dockherd::agent {

/// A secret, a config or a file bundle, as a task gets it.
struct TaskFile {
  std::vector<std::string> keys;  ///< Of its record, or of the parts of a file bundle.
  std::string id;                 ///< Of its record; empty for a file bundle.
  std::string source;             ///< Below task_secrets_folder.
  std::string target;             ///< In the container.
  std::uint32_t mode = 0444, user = 0, group = 0;
  bool is_bundle = false;
};

std::vector<TaskFile> files_of(const TaskRevision& revision, const ServiceTask& task);

/// The network through which all hosts reach the published ports of a service that has no other.
std::string ingress_network_of(const std::string& owner);
/// By name.
std::vector<std::string> networks_of(const TaskRevision& revision);

/// Without the mounts of its files, which the owner could not ask for.
json service_task_body(const TaskContext& context, const model::ServiceSettings& settings);

/// Docker first checks a container's health after a whole interval, 30 s by default. From version
/// 25 this has it check often until then, without counting failures. `image` is its inspection.
void check_health_early(json& body, const json& image);

/// The part of a task's body that has its mounts, with their placeholders.
json mounts_body_of(const TaskRevision& revision);

}  // namespace dockherd::agent
