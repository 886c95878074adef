// What a service can have beyond Swarm's specification. These are labels of the service, because
// `docker service update` drops the members that it does not know. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/json_path.hpp"

namespace dockherd::model {

/// All of them begin with this, and are not passed on to the containers.
inline constexpr std::string_view extension_prefix = "dockherd.service.";

/// JSON: members of Docker's create body, such as {"HostConfig": {"Privileged": true}}.
inline constexpr const char* container_extension = "dockherd.service.container";
/// JSON: by a path in the container, the configs that together are a file bundle.
inline constexpr const char* files_extension = "dockherd.service.files";
/// JSON: {"PostStart": [EXEC], "PreStop": [EXEC]}, each a body of POST /containers/ID/exec.
inline constexpr const char* hooks_extension = "dockherd.service.hooks";
/// Volumes that it does not mount, and on whose host it runs all the same: "rows,uploads".
inline constexpr const char* colocate_extension = "dockherd.service.colocate";
/// "db:service_healthy,migrate:service_completed_successfully".
inline constexpr const char* depends_on_extension = "dockherd.service.depends-on";
/// A name by which calls find its first task's container.
inline constexpr const char* container_name_extension = "dockherd.service.container-name";

/// On a service that `dockherd run` has created: the name of the service that it is a copy of.
inline constexpr const char* one_off_extension = "dockherd.service.one-off";

/// Its tasks run to completion at these times; see placement::Schedule.
inline constexpr const char* schedule_label = "dockherd.schedule";

/// Begins a NetworkMode, PidMode or IpcMode that is the namespace of another service's task.
inline constexpr std::string_view service_mode_prefix = "service:";
inline constexpr const char* namespace_modes[] = {"NetworkMode", "PidMode", "IpcMode"};

using ServiceLabels = std::map<std::string, std::string>;

/// An error names the label and what it must be.
Result<void> check_extensions(const ServiceLabels& labels);

/// Empty when there is no such label.
std::string extension_text(const ServiceLabels& labels, const char* label);
/// Null when there is no such label.
json extension_json(const ServiceLabels& labels, const char* label);

/// Whether a change of the label needs other containers.
bool shapes_containers(const std::string& label);

/// The service whose namespaces it shares; empty when there is none.
std::string partner_service(const ServiceLabels& labels);

}  // namespace dockherd::model
