#include "agent/node_assembly.hpp"

#include "agent/controllers/health/cpu_controller.hpp"
#include "agent/controllers/services/compose_duplicates.hpp"
#include "agent/controllers/services/declared_names.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/runtime/replace/same_image.hpp"
#include "agent/state/api_versions.hpp"
#include "base/service_names.hpp"
#include "base/version.hpp"

namespace dockherd::agent {

namespace {

bus::BusSettings bus_settings(const NodeSettings& settings) {
  bus::BusSettings bus;
  bus.id = settings.id;
  bus.name = settings.hostname;
  bus.herd = settings.herd;
  bus.headers[std::string(bus::header_version)] = version();
  bus.headers[std::string(bus::header_http)] = settings.http_address;
  if (!settings.agents_address.empty()) {
    bus.headers[std::string(bus::header_agents)] = settings.agents_address;
  }
  bus.headers[std::string(bus::header_hostname)] = settings.hostname;
  bus.liveness = settings.liveness;
  return bus;
}

engine_api::ApiSettings api_settings(const NodeSettings& settings) {
  return {settings.daemon_address, settings.name_style, settings.task_timeout};
}

Result<void> check_against_services(const ComposeContainer& container,
                                    const ServiceBook& services) {
  if (container.service.empty() || container.volumes.empty()) return {};
  for (const auto& [name, entry] : services.all()) {
    if (auto checked = check_no_duplicate(container, *entry.service); !checked) return checked;
  }
  return {};
}

Result<void> check_against_containers(const Service& service, const MountedVolumes& mounted) {
  for (const auto& [id, each] : mounted.all()) {
    if (each.runs() && !each.compose_service.empty() &&
        !check_no_duplicate({each.compose_service, each.volumes}, service))
      return conflict("the Compose container " + each.name +
                      " runs on its volume: remove that first");
  }
  return {};
}

}  // namespace

NodeAssembly::NodeAssembly(NodePorts node_ports, NodeSettings settings)
    : ports(std::move(node_ports)),

      herd(ports, settings, bus_settings(settings)),
      upstreams(ports.executor, ports.clock, api_tasks, ports.upstream_tls,
                [this](const std::string& address, const std::string& target) {
                  return http::UpstreamPool::is_daemon(address)
                             ? target_for_daemon(ports.docker.version(), target)
                             : target_for_agent(herd.nodes, address, target);
                }),
      api(docker_herd, upstreams, ports.clock, api_tasks, api_settings(settings),
          get_logger("engine_api"), ports.users, ports.caller, &swarm) {
  herd.events.address_unused.connect(
      [this](const std::string& address) { upstreams.break_off(address); });
  // Docker does not sync the files of a new image. After a power cut it still lists the image, but
  // the files are empty.
  herd.events.image_added.connect([this] {
    if (ports.database != nullptr && !store.empty()) ports.database->flush_file_system();
  });
  services.changed.connect([this](const std::string& name) {
    const ServiceBook::Entry* const entry = services.find(name);
    networks.declare(name, entry == nullptr ? DeclaredNames() : declared_names_of(*entry->service));
  });
  keep_cpus_apart(herd, daemons, reservations.shares(), loop);
}

asio::awaitable<Result<void>> NodeAssembly::provide_for(const CreateOneAction& action,
                                                        TimePoint deadline) {
  const json& body = action.body;
  if (auto checked = check_against_services(compose_container_in(body), services); !checked)
    co_return checked;
  if (const auto* entry = services.find(text_at(body, {"Labels", swarm_service_label}))) {
    if (auto checked = check_against_containers(*entry->service, mounted); !checked)
      co_return checked;
  }
  if (auto admitted = co_await volumes.admit(action.name, body, deadline); !admitted)
    co_return admitted;
  if (member_at(body, {"Labels"}).contains(service_task_label))
    co_return co_await task_secrets.provide_for(body);
  co_return co_await cluster_host.provide_for(body, deadline);
}

/// An obstacle that passes does not count: a move starts its container before the record follows.
/// Nor does another host's volume, as this container has a namesake of it.
Result<void> NodeAssembly::may_start(const std::string& container) const {
  if (const auto found = mounted.all().find(container); found != mounted.all().end()) {
    const ComposeContainer started{found->second.compose_service, found->second.volumes};
    if (auto checked = check_against_services(started, services); !checked) return checked;
  }
  for (const std::string& name : mounted.volumes_of(container)) {
    if (const auto restore = volumes.unfinished_restore_of(name)) return conflict(restore->why);
  }
  const auto obstacle = volumes.obstacle_to(mounted.volumes_of(container));
  if (!obstacle || obstacle->passes || !obstacle->primary.empty()) return {};
  return conflict(obstacle->why);
}

std::string NodeAssembly::task_named(const std::string& name) {
  const Service* const service = services.with_container_name(name);
  return service == nullptr ? "" : service_tasks.first_container_of(*service);
}

std::vector<std::string> NodeAssembly::images_needed() {
  std::vector<std::string> needed = workloads.images_needed();
  for (const std::string& image : projects.needed_images()) {
    needed.push_back(image);
    if (std::string alias = digest_alias_of(image); !alias.empty())
      needed.push_back(std::move(alias));
  }
  for (const std::string& image : volumes.images()) needed.push_back(image);
  return needed;
}

}  // namespace dockherd::agent
