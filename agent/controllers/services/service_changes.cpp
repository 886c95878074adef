#include "agent/controllers/services/service_changes.hpp"

#include <algorithm>

#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/controllers/services/task_needs.hpp"
#include "agent/controllers/services/task_slots.hpp"
#include "base/fnv1a.hpp"

namespace dockherd::agent {

namespace {

/// As in Swarm mode.
constexpr std::uint64_t first_service_port = 30'000, service_ports = 2'768;

void begin_update(Service& service, std::string state, std::string message, std::int64_t now) {
  service.update = {std::move(state), std::move(message), now, 0, service.last_serial};
  // Successors that have failed in an earlier update are tried again.
  std::set<std::int64_t> wanted;
  for (ServiceTask& task : service.tasks) {
    if (task.is_wanted() && task.has_failed && wanted.contains(task.replaces)) {
      task.desired = DesiredState::shutdown;
      if (task.host.empty()) task.gone = now;
    }
    if (task.is_wanted()) wanted.insert(task.serial);
  }
}

void use_revision(Service& service, TaskRevision revision) {
  service.revision = revision.hash();
  service.revisions[service.revision] = std::move(revision);
}

}  // namespace

void set_spec(Service& service, json spec, TaskRevision revision, std::int64_t now) {
  const bool is_same = revision.hash() == service.revision;
  // Until an update is complete, a rollback leads to what was before it, also after a scale.
  if (!is_same || !(service.update.is_under_way() || service.update.is_paused())) {
    service.previous_spec = service.spec.body;
    service.previous_revision = service.revision;
  }
  const std::string schedule = service.spec.settings.schedule;
  service.spec = model::ServiceSpec(std::move(spec));
  if (service.spec.settings.schedule != schedule) service.runs = {now / 1'000};
  use_revision(service, std::move(revision));
  ++service.index;
  service.updated = now;
  const auto is_outdated = [&service](const ServiceTask& task) {
    return task.is_wanted() && task.revision != service.revision;
  };
  // Scaling a service does not restart the update that is under way, or forget its failures.
  if (is_same && service.update.is_under_way()) return;
  service.update = {};
  if (service.current().iteration == 0 && service.spec.settings.schedule.empty() &&
      std::ranges::any_of(service.tasks, is_outdated))
    begin_update(service, "updating", "update in progress", now);
}

Result<void> roll_back(Service& service, std::string message, std::int64_t now) {
  if (service.previous_spec.is_null() || !service.revisions.contains(service.previous_revision))
    return Error(errc::bad_request, "service " + service.name + " does not have a previous spec");
  service.spec = model::ServiceSpec(std::exchange(service.previous_spec, service.spec.body));
  service.revision.swap(service.previous_revision);
  service.released_revision = service.revision;
  ++service.index;
  service.updated = now;
  begin_update(service, "rollback_started", std::move(message), now);
  return {};
}

void follow_files(Service& service, const std::map<std::string, std::int64_t>& versions,
                  std::int64_t now) {
  TaskRevision revision = service.current();
  if (revision.iteration != 0) return;  // Only a change of the job itself runs it again.
  for (auto& [key, version] : revision.files) {
    if (const auto newest = versions.find(key); newest != versions.end())
      version = std::max(version, newest->second);
  }
  if (revision.files == service.current().files) return;
  use_revision(service, std::move(revision));
  service.updated = now;
  if (!service.update.is_under_way())
    begin_update(service, "updating", "update in progress: a secret or a config has changed", now);
}

Result<std::vector<model::PortConfig>> ports_of(const model::ServiceSpec& spec,
                                                const std::vector<model::PortConfig>& before,
                                                const std::map<std::string, std::string>& taken) {
  std::vector<model::PortConfig> ports = spec.ports;
  std::set<std::string> own;
  for (const model::PortConfig& port : ports) own.insert(port.published_name());
  const auto try_number = [&](model::PortConfig& port, std::uint64_t number) {
    port.published = number;
    if (taken.contains(port.published_name()) || !own.insert(port.published_name()).second)
      port.published = 0;
  };
  // Services that are created at the same moment begin their search at different ports.
  const std::uint64_t start = fnv1a(fnv1a_start, spec.name) % service_ports;
  for (model::PortConfig& port : ports) {
    if (const auto user = taken.find(port.published_name()); user != taken.end())
      return bad_field("EndpointSpec.Ports", "port " + user->first + " is already in use by " +
                                                 user->second + " as an ingress port");
    if (!port.is_ingress) continue;
    for (const model::PortConfig& old : before) {
      if (port.published == 0 && old.is_ingress && old.target_name() == port.target_name())
        try_number(port, old.published);
    }
    for (std::uint64_t tried = 0; port.published == 0 && tried < service_ports; ++tried)
      try_number(port, first_service_port + (start + tried) % service_ports);
    if (port.published == 0)
      return Error(errc::declined, "all ports from 30000 to 32767 are in use");
  }
  return ports;
}

void start_over(Service& service, const Service& fresh) {
  Service removed = std::exchange(service, fresh);
  service.tasks = std::move(removed.tasks);
  for (ServiceTask& task : service.tasks) task.desired = DesiredState::shutdown;
  service.revisions = std::move(removed.revisions);
  service.used = std::move(removed.used);
  service.homes = std::move(removed.homes);
  // From the clock, so that it is above those of containers that a forgotten host brings back.
  service.last_serial = std::max(removed.last_serial, fresh.created * 10);
}

void skip_run(Service& service, std::int64_t now) {
  std::map<SlotKey, std::string> hosts;
  for (auto slot = static_cast<std::int64_t>(service.spec.settings.replicas); slot > 0; --slot)
    hosts.try_emplace({slot, ""});
  for (ServiceTask& task : service.tasks) {
    if (!task.is_wanted()) continue;
    hosts[slot_of(task)] = task.host;
    task.desired = DesiredState::shutdown;
    if (task.host.empty()) task.gone = now;
  }
  for (const auto& [slot, host] : hosts) {
    ServiceTask& task = service.tasks.emplace_back();
    task.serial = ++service.last_serial;
    task.id = swarm_id_of(service.id + "/" + std::to_string(task.serial));
    task.slot = slot.first;
    task.host = host;
    task.revision = service.revision;
    task.created = now;
    task.outcome = "complete";
  }
  service.update = {};
  service.released_revision = service.revision;
  service.waits_for.clear();
}

void mark_as_rollback(Service& service, std::string reason) {
  service.previous_spec = json();
  service.previous_revision.clear();
  service.released_revision = service.revision;
  service.waits_for.clear();
  if (!service.update.is_under_way()) return;
  service.update.state = "rollback_started";
  service.update.message = std::move(reason);
}

}  // namespace dockherd::agent
