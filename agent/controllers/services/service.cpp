#include "agent/controllers/services/service.hpp"

#include <algorithm>

#include "agent/controllers/services/swarm_ids.hpp"
#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "model/service_extensions.hpp"
#include "model/spec_shapes.hpp"

namespace dockherd::agent {

namespace {

/// Calls `visit` with the stored name of each member, and a pointer to it.
void for_task_members(const auto& visit) {
  visit("id", &ServiceTask::id);
  visit("serial", &ServiceTask::serial);
  visit("slot", &ServiceTask::slot);
  visit("revision", &ServiceTask::revision);
  visit("host", &ServiceTask::host);
  visit("desired", &ServiceTask::desired);
  visit("data_on", &ServiceTask::data_on);
  visit("partner", &ServiceTask::partner);
  visit("created", &ServiceTask::created);
  visit("replaces", &ServiceTask::replaces);
  visit("starts_first", &ServiceTask::starts_first);
  visit("has_failed", &ServiceTask::has_failed);
  visit("must_keep_running", &ServiceTask::must_keep_running);
  visit("has_own_volumes", &ServiceTask::has_own_volumes);
  visit("drains", &ServiceTask::drains);
  visit("avoids", &ServiceTask::avoids);
  visit("outcome", &ServiceTask::outcome);
  visit("error", &ServiceTask::error);
  visit("gone", &ServiceTask::gone);
}

}  // namespace

std::string TaskRevision::hash() const {
  json settings = task.body;
  // These are read from the service's specification each time, or change nothing.
  for (const char* member : {"Placement", "RestartPolicy", "Runtime"}) settings.erase(member);
  json& of_container = made_object(settings, "ContainerSpec");
  for (const char* member : {"StopGracePeriod", "Isolation"}) of_container.erase(member);
  json all{model::without_defaults(settings), model::without_defaults(ports), files, service_id};
  // An empty value counts here.
  all.push_back(task.labels);
  for (const auto& [key, value] : service_labels) {
    if (model::shapes_containers(key)) all.push_back(json::array({key, value}));
  }
  if (!addresses.empty()) all.push_back(addresses);
  if (iteration != 0) all.push_back(iteration);
  return hex_of(mixed(fnv1a(fnv1a_start, dump_json(all))));
}

void to_json(json& value, const ServiceTask& task) {
  static const ServiceTask defaults;
  value = json::object();
  for_task_members([&](const char* name, auto member) {
    if (task.*member != defaults.*member) value[name] = task.*member;
  });
}

void from_json(const json& value, ServiceTask& task) {
  for_task_members([&](const char* name, auto member) { read_member(value, name, task.*member); });
}

bool Service::is_active() const {
  return !is_removed && std::ranges::any_of(tasks, &ServiceTask::is_active);
}

std::string Service::name_of(const ServiceTask& task) const {
  return name + "." + (task.slot == 0 ? node_id_of(task.host) : std::to_string(shown_slot(task))) +
         "." + task.id;
}

std::string registry_of(const std::string& image) {
  const std::size_t slash = image.find('/');
  const std::string first = image.substr(0, slash);
  const bool is_host =
      first.find_first_of(".:ABCDEFGHIJKLMNOPQRSTUVWXYZ") != first.npos || first == "localhost";
  return slash != image.npos && is_host ? first : "docker.io";
}

Result<Service> service_from(const json& body, std::string_view what) {
  auto service = struct_from<Service>(body, what);
  if (!service) return service;
  const auto is_known = [&service](const std::string& hash) {
    return service->revisions.contains(hash);
  };
  if (is_known(service->revision) &&
      std::ranges::all_of(service->tasks, is_known, &ServiceTask::revision))
    return service;
  return malformed_struct(what, "a revision is missing");
}

}  // namespace dockherd::agent
