#include "agent/controllers/services/task_needs.hpp"

#include "agent/controllers/services/placeholders.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

std::string port_name(const json& port, std::string_view member) {
  return std::to_string(amount_at(port, {member})) + "/" + find_text(port, "Protocol");
}

TaskNeeds needs_of(const TaskRevision& revision) {
  TaskNeeds needs;
  const json& reservations = member_at(revision.task, {"Resources", "Reservations"});
  needs.reserved.memory_bytes = static_cast<std::int64_t>(amount_at(reservations, {"MemoryBytes"}));
  needs.reserved.nano_cpus = static_cast<std::int64_t>(amount_at(reservations, {"NanoCPUs"}));
  for (const json& port : revision.ports) {
    if (!is_ingress_port(port) && amount_at(port, {"PublishedPort"}) != 0)
      needs.host_ports.push_back(port_name(port));
  }
  for (const auto& [id, name] : revision.networks) needs.wants_to_be_alone |= name == "host";
  for (const json& mount : member_at(revision.container(), {"Mounts"})) {
    const std::string type = find_text(mount, "Type"), source = find_text(mount, "Source");
    const bool is_volume = type == "volume" && !source.empty();
    if (member_at(mount, {"ReadOnly"}) != true)
      needs.wants_to_be_alone |=
          is_volume || (type == "bind" && !placement::is_system_path(source));
    const json& driver = member_at(mount, {"VolumeOptions", "DriverConfig"});
    const bool is_local =
        (find_text(driver, "Name").empty() || find_text(driver, "Name") == "local") &&
        member_at(driver, {"Options"}).empty();
    if (is_volume && is_local && !revision.is_global && !differs_within_a_slot(source) &&
        !revision.shared_volumes.contains(source))
      needs.volumes.push_back(source);
  }
  return needs;
}

std::vector<std::string> volumes_of(const Service& service, const ServiceTask& task,
                                    const TaskNeeds& needs) {
  std::vector<std::string> names = needs.volumes;
  for (std::string& name : names) name = with_placeholders(name, {service, task, ServiceHost()});
  return names;
}

}  // namespace dockherd::agent
