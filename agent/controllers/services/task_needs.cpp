#include "agent/controllers/services/task_needs.hpp"

#include <fmt/format.h>
#include <algorithm>

#include "agent/controllers/services/task_context.hpp"
#include "base/split.hpp"
#include "model/service_extensions.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

namespace {

/// What tells a port on one address of a host from the same port on another.
std::string at_address(const std::string& address) {
  return address.empty() || address == "0.0.0.0" ? "" : " at " + address;
}

void add_extended_needs(const TaskRevision& revision, TaskNeeds& needs) {
  const json container = model::extension_json(revision.service_labels, model::container_extension);
  const json& host_config = member_at(container, {"HostConfig"});
  for (const auto& [port, bindings] : member_at(host_config, {"PortBindings"}).items()) {
    for (const json& binding : bindings) {
      if (const std::string number = find_text(binding, "HostPort"); digits_of(number) > 0)
        needs.host_ports.push_back(fmt::format("{}/{}{}", number,
                                               halves_of(port, '/', "tcp").second,
                                               at_address(find_text(binding, "HostIp"))));
    }
  }
  for (const std::string& bind : strings_in(member_at(host_config, {"Binds"}))) {
    const auto parts = split_at(bind, ":");
    if (parts.size() < 2 || placement::is_system_path(parts[0])) continue;
    const bool writes = parts.size() < 3 || !std::ranges::contains(split_at(parts[2], ","), "ro");
    const bool is_folder = bind.starts_with('/');
    needs.wants_to_be_alone |= writes;
    if (revision.is_global) continue;
    if (is_folder) needs.folders.emplace_back(parts[0]);
    if (writes || !is_folder) needs.volumes.emplace_back(parts[0]);
  }
  needs.wants_to_be_alone |= host_config.contains("Devices") || container.contains("MacAddress") ||
                             host_config.contains("DeviceRequests") ||
                             host_config.contains("NetworkMode");
  for (const json& endpoint : endpoints_in_create(container))
    needs.wants_to_be_alone |= endpoint.contains("IPAMConfig") || endpoint.contains("MacAddress");
  const std::string others =
      model::extension_text(revision.service_labels, model::colocate_extension);
  for (const std::string_view volume : split_at(others, ",")) {
    if (!revision.is_global && !std::ranges::contains(needs.volumes, volume))
      needs.volumes.emplace_back(volume);
  }
}

}  // namespace

TaskNeeds needs_of(const TaskRevision& revision) {
  TaskNeeds needs;
  needs.reserved = revision.task.reservations;
  for (const model::PortConfig& port : revision.ports) {
    if (!port.is_ingress && port.published != 0) needs.host_ports.push_back(port.published_name());
  }
  for (const auto& [id, name] : revision.networks) needs.wants_to_be_alone |= name == "host";
  for (const model::TaskMount& mount : revision.task.mounts) {
    const bool is_folder =
        mount.kind == model::TaskMount::Kind::bind && !placement::is_system_path(mount.source);
    needs.wants_to_be_alone |= mount.is_writable && (mount.is_named_volume() || is_folder);
    if (mount.is_named_volume() && mount.is_local && !revision.is_global &&
        !model::differs_within_a_slot(mount.source) &&
        !revision.shared_volumes.contains(mount.source))
      needs.volumes.push_back(mount.source);
  }
  add_extended_needs(revision, needs);
  return needs;
}

std::vector<std::string> volumes_of(const Service& service, const ServiceTask& task,
                                    const TaskNeeds& needs) {
  std::vector<std::string> names = needs.volumes;
  for (std::string& name : names) name = with_placeholders(name, {service, task, ServiceHost()});
  return names;
}

}  // namespace dockherd::agent
