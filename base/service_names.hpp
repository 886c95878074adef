// The labels and names by which all parts know the containers of services' tasks. Pure.
#pragma once

#include <string>
#include <string_view>

namespace dockherd {

/// Swarm mode's labels, which tools such as Portainer and Traefik read.
inline constexpr const char* swarm_service_label = "com.docker.swarm.service.name";
inline constexpr const char* swarm_task_label = "com.docker.swarm.task.id";

/// The task's serial number in its service.
inline constexpr const char* service_task_label = "dockherd.service.task";
/// On the tasks of a global service, which belong to their host.
inline constexpr const char* global_service_label = "dockherd.service.global";
/// "true" on a service, and on its containers: it never runs twice.
inline constexpr const char* singleton_label = "dockherd.singleton";
/// The ports that the ingress of every host publishes for it: "8080:80/tcp,53:53/udp".
inline constexpr const char* service_ports_label = "dockherd.service.ports";

/// Its service's virtual IPs by network: "shop=10.1.64.9,proxy=10.7.80.2".
inline constexpr const char* virtual_addresses_label = "dockherd.service.addresses";

/// Below this folder of a host, which is in memory, each task has its secrets and configs.
inline constexpr std::string_view task_secrets_folder = "/run/dockherd-secrets";

/// Images pass labels on, so the name must fit, too. `task`: its swarm_task_label.
inline bool is_service_task(std::string_view name, std::string_view task) {
  return !task.empty() && name.find("." + std::string(task)) != name.npos;
}

/// Ends the name of a task that starts beside its predecessor, until it is ready for clients.
inline constexpr std::string_view starting_suffix = "-starting";

inline bool is_starting_task(std::string_view name, std::string_view task) {
  return is_service_task(name, task) && name.ends_with(starting_suffix);
}

}  // namespace dockherd
