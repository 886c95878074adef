#include "agent/swarm/revision_builder.hpp"

#include <algorithm>

#include "agent/claims/user_rules.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/services/service_changes.hpp"
#include "agent/controllers/services/service_networks.hpp"
#include "agent/controllers/services/task_body.hpp"
#include "agent/controllers/services/task_needs.hpp"
#include "agent/controllers/services/task_secrets.hpp"
#include "agent/controllers/services/virtual_address.hpp"
#include "agent/controllers/workloads/herd_networks.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/controllers/workloads/used_objects.hpp"
#include "agent/runtime/volume_mounts.hpp"
#include "agent/state/older_hosts.hpp"
#include "agent/swarm/service_warnings.hpp"
#include "base/network_names.hpp"
#include "base/object_text.hpp"
#include "base/route_labels.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/network_id.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "engine_api/networks/herd_networks.hpp"
#include "model/service_extensions.hpp"
#include "placement/create_rules.hpp"
#include "placement/schedule.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

namespace {

/// A service of an earlier release can still be updated and rolled back with the objects it has.
bool was_used_unchecked(const Service& service, const trust::OwnedObject& object) {
  return std::ranges::any_of(service.revisions, [&object](const auto& each) {
    const TaskRevision& revision = each.second;
    if (revision.checks_owners) return false;
    if (object.kind == "network") return std::ranges::contains(networks_of(revision), object.name);
    if (object.kind == "volume")
      return volume_mounts_in(mounts_body_of(revision)).contains(object.name);
    if (object.kind == "image") return revision.task.image == object.name;
    return revision.files.contains(object.kind + "/" + object.name);
  });
}

/// What agents of earlier releases would get wrong; empty if there is nothing.
std::string new_feature_in(const json& spec) {
  const model::ServiceSettings settings = model::settings_of(spec);
  if (settings.is_one_off) return "a one-off container";
  if (settings.is_singleton) return "a singleton service";
  if (!settings.schedule.empty()) return "a service with a schedule";
  for (const json& mount : member_at(spec, {"TaskTemplate", "ContainerSpec", "Mounts"})) {
    if (placement::names_time_zone(text_at(mount, {"VolumeOptions", "Labels", "dockherd.backup"})))
      return "a time zone";
  }
  return "";
}

}  // namespace

void RevisionBuilder::choose_address(const Service& service,
                                     const engine_api::NetworkSearch& network,
                                     BuiltRevision& built) const {
  std::optional<engine_api::NetworkSpan> span;
  for (const engine_api::HostAnswer& answer : network.answers) {
    if (!span) span = engine_api::span_in(slice_at(answer.body, {"Labels"}));
  }
  std::set<std::string> taken;
  for (const auto& held : networks_.directory().addresses_in(span ? span->vni : 0))
    taken.insert(held.address);
  std::string before;
  std::set<std::string> of_earlier;
  std::set<std::string> fixed{fixed_addresses_of(built.revision)[network.name]};
  for (const auto& [name, entry] : book_.all()) {
    for (const auto& [hash, revision] : entry.service->revisions) {
      if (revision.network_definitions.contains(network.name))
        fixed.insert(fixed_addresses_of(revision)[network.name]);
      const auto address = revision.addresses.find(network.name);
      if (address == revision.addresses.end()) continue;
      taken.emplace(halves_of(address->second, '/').first);
      if (name < service.name && !entry.service->is_removed) of_earlier.insert(address->second);
      if (name == service.name && (before.empty() || hash == entry.service->revision))
        before = address->second;
    }
  }
  // Two that were created at once may have chosen the same. The first by name keeps it.
  if (of_earlier.contains(before) || fixed.contains(before.substr(0, before.find('/'))))
    before.clear();
  taken.merge(fixed);
  const std::string address =
      span ? choose_virtual_address(*span, service.name, before, taken) : "";
  if (!address.empty()) {
    built.revision.addresses[network.name] = address;
  } else if (service.revision.empty()) {
    built.warnings.push_back(service.name + " has no virtual IP, as the network " + network.name +
                             (span ? " has no room" : " is host-local") +
                             ": clients must look its name up again after an update");
  }
}

asio::awaitable<Result<void>> RevisionBuilder::find_networks(const Service& service,
                                                             BuiltRevision& built) {
  const std::string owner = built.revision.owner;
  json& task = built.spec["TaskTemplate"];
  if (!task.contains("Networks")) co_return Result<void>();
  for (json& attachment : task["Networks"]) {
    const std::string target = find_text(attachment, "Target");
    if (target.empty())
      co_return bad_field("TaskTemplate.Networks",
                          "TaskTemplate.Networks.Target must be the name or the id of a network");
    if (built.planned.networks.contains(target)) {
      built.revision.networks[target] = target;
      continue;
    }
    const auto search =
        co_await engine_api::find_network(daemons_.api(), target, engine_api::Query());
    const bool is_predefined = is_predefined_network(search.name);
    if (search.name.empty() ||
        !(is_predefined || herd_.is_admins(owner) || engine_api::is_owned(search.answers, owner)))
      co_return Error(errc::not_found, "network " + shortened(target, 120) + " not found");
    for (const engine_api::HostAnswer& answer : search.answers)
      built.networks.push_back({"network", search.name, engine_api::owner_of(answer.body)});

    if (is_predefined && task["Networks"].size() == 1 && built.revision.has_ingress_ports())
      co_return bad_field("EndpointSpec.Ports", "in the network " + search.name +
                                                    " ports are published with mode=host only");
    attachment["Target"] = engine_api::herd_network_id(search.name);
    built.revision.networks[engine_api::herd_network_id(search.name)] = search.name;
    std::map<std::string, json> previous;
    if (service.revisions.contains(service.revision))
      previous = service.current().network_definitions;
    if (!is_predefined)
      built.revision.network_definitions[search.name] =
          definition_of(search, previous[search.name]);
    if (!is_predefined && text_at(built.spec, {"EndpointSpec", "Mode"}) == "vip" &&
        built.revision.iteration == 0)
      choose_address(service, search, built);
  }
  co_return Result<void>();
}

asio::awaitable<void> RevisionBuilder::find_shared_volumes(TaskRevision& revision) {
  const HostDaemon own = daemons_.own();
  const std::vector<std::string> names = needs_of(revision).volumes;
  for (const std::string& name : names) {
    const auto volume = co_await own.find("/volumes/" + docker_client::url_encode(name));
    if (volume && !volume->is_null() &&
        placement::is_shared_volume(find_text(*volume, "Scope"), find_member(*volume, "Options")))
      revision.shared_volumes.insert(name);
  }
}

Result<void> RevisionBuilder::find_files(const Service& service, BuiltRevision& built) const {
  TaskRevision& revision = built.revision;
  for (const TaskFile& file : files_of(revision, ServiceTask())) {
    for (const std::string& key : file.keys) {
      const auto stored = store_.read<StoredFile>(key);
      const bool is_planned = built.planned.files.contains(key);
      if (is_planned && stored && stored->id.empty()) continue;
      if (!stored || !may_mount(herd_, revision, file, *stored))
        return Error(
            errc::bad_request,
            shortened(key, 120) + " not found" +
                (file.id.empty() ? "" : " with the id " + quote_json(shortened(file.id, 60))));
      revision.files[key] = is_planned ? built.planned.files[key] : stored->version;
      // Scaling a service must not take away a version that its release has not published yet.
      if (!is_planned && !service.revision.empty() && service.current().files.contains(key))
        revision.files[key] = std::max(stored->version, service.current().files.at(key));
    }
  }
  return {};
}

/// A secret or a config may be referred to by its name alone.
void RevisionBuilder::fill_file_ids(const std::string& owner, json& container) const {
  for (const std::string kind : {"Secret", "Config"}) {
    if (!container.contains(kind + "s")) continue;
    for (json& reference : container[kind + "s"]) {
      const auto stored = store_.find((kind == "Secret" ? secrets_prefix : configs_prefix) +
                                      find_text(reference, kind + "Name"));
      if (stored && find_text(reference, kind + "ID").empty() &&
          (herd_.is_admins(owner) || find_text(stored->body, "owner") == owner))
        reference[kind + "ID"] = find_text(stored->body, "id");
    }
  }
}

Result<void> RevisionBuilder::check_container_name(const Service& service,
                                                   const BuiltRevision& built) {
  const std::string name =
      model::extension_text(built.revision.service_labels, model::container_name_extension);
  if (!herd_.is_admins(service.owner) && !name.empty())
    if (auto may = trust::may_take_name(users_of(herd_), service.owner, name); !may) return may;
  const Service* const holder = book_.with_container_name(name);
  if (holder == nullptr || holder->name == service.name ||
      built.planned.services.contains(holder->name))
    return {};
  return conflict("another service has the container name " + name);
}

Result<std::vector<model::PortConfig>> RevisionBuilder::choose_ports(
    const Service& service, const model::ServiceSpec& spec, const PlannedObjects& planned) const {
  std::set<std::string> asked;
  for (const model::PortConfig& port : spec.ports) asked.insert(port.published_name());
  std::map<std::string, std::string> taken;
  for (const auto& [name, entry] : book_.all()) {
    if (name == service.name || entry.service->is_removed) continue;
    // The ingress gives a port to an admin's tasks in any case.
    if (herd_.is_admins(service.owner) && !herd_.is_admins(entry.service->owner)) continue;
    const bool may_know = herd_.is_admins(service.owner) || entry.service->owner == service.owner;
    for (const model::PortConfig& port : entry.service->current().ports) {
      if (port.is_ingress &&
          !(planned.services.contains(name) && asked.contains(port.published_name())))
        taken[port.published_name()] = may_know ? "service " + name : "another user's service";
    }
  }
  if (service.revision.empty()) return ports_of(spec, {}, taken);
  return ports_of(spec, service.current().ports, taken);
}

/// `body` is that of a task. Its host checks again, as a volume may be created in between.
asio::awaitable<Result<void>> RevisionBuilder::check_foreign_objects(const Service& service,
                                                                     BuiltRevision& built,
                                                                     json body) {
  const trust::UserBook& users = users_of(herd_);
  if (!users.in_use() || !users.is_admins(built.revision.owner)) co_return Result<void>();
  body["HostConfig"].erase("NetworkMode");  // The networks' owners are known already.
  std::vector<trust::OwnedObject> objects = co_await objects_used_by(herd_, daemons_, body);
  objects.insert(objects.begin(), built.networks.begin(), built.networks.end());
  for (const auto& [key, version] : built.revision.files) {
    const auto [kind, name] = halves_of(key, '/');
    if (const Store::Version record = store_.find(key))
      objects.push_back({std::string(kind), std::string(name), find_text(record->body, "owner")});
  }
  const trust::ObjectLabels labels = labels_in(member_at(body, {"Labels"}));
  for (const trust::OwnedObject& object : objects) {
    auto may = trust::check_use(users, labels, object);
    if (may) continue;
    if (!built.predates_owner_checks && !was_used_unchecked(service, object)) co_return may;
    built.revision.checks_owners = false;
    if (!std::ranges::contains(built.warnings, may.error().message))
      built.warnings.push_back(may.error().message);
  }
  co_return Result<void>();
}

/// Refuses at once what every host would refuse.
asio::awaitable<Result<void>> RevisionBuilder::check_rights(Service service, BuiltRevision& built) {
  const std::size_t before = service.spec.settings.replicas;
  const model::ServiceSettings settings = model::settings_of(built.spec);
  ServiceTask task;
  task.slot = 1;
  service.revisions[task.revision] = built.revision;
  ServiceHost host;
  host.name = herd_.settings.hostname;
  task.partner = "partner";  // Its host checks whose container that is.
  const json body = service_task_body({service, task, host}, settings);
  if (auto checked = check_container(herd_, service.owner, body); !checked) co_return checked;
  if (auto checked = co_await check_foreign_objects(service, built, body); !checked)
    co_return checked;
  if (const std::string secret(trimmed(text_at(body, {"Labels", auth_label})));
      !secret.empty() && !built.planned.files.contains(secrets_prefix + secret)) {
    if (auto logins = routes_.logins_of(secret, service.owner); !logins)
      co_return bad_field("Labels", std::string(auth_label) + ": " + logins.error().message);
  }
  // A privileged command has all capabilities, whatever its container has.
  for (const json& hooks :
       model::extension_json(built.revision.service_labels, model::hooks_extension)) {
    for (const json& hook : hooks) {
      if (member_at(hook, {"Privileged"}) == true && !herd_.is_admins(service.owner))
        co_return trust::forbidden("only an admin's hooks may be privileged");
    }
  }
  // A quota counts limits, so a reservation must not keep more from others.
  const trust::Quota quota = quota_of(herd_, service.owner);
  const Resources &reserved = built.revision.task.reservations,
                  &limits = built.revision.task.limits;
  if ((quota.memory_bytes && reserved.memory_bytes > limits.memory_bytes) ||
      (quota.nano_cpus && reserved.nano_cpus > limits.nano_cpus))
    co_return trust::forbidden("with your quota, reservations must not be above their limits");
  json changed = body;
  if (const auto rules = placement::read_create_rules(changed); rules && rules->has_own_rules())
    co_return bad_field("TaskTemplate.Placement",
                        "a service takes its constraints from TaskTemplate.Placement "
                        "(--constraint), not from variables or labels");
  if (settings.replicas <= before || settings.is_job) co_return Result<void>();
  const trust::Principal owner = principal_of(herd_, service.owner);
  co_return co_await quotas_.would_grant(owner, body,
                                         static_cast<std::uint32_t>(settings.replicas - before));
}

void RevisionBuilder::add_warnings(const Service& service, BuiltRevision& built) const {
  const SocketAccess access{herd_.is_admins(service.owner), !herd_.settings.manager_socket.empty()};
  std::vector<std::string> known;  // An update does not repeat these.
  if (!service.revision.empty()) known = warnings_about(service.name, service.current(), access);
  for (const std::string& warning : warnings_about(service.name, built.revision, access)) {
    if (!std::ranges::contains(known, warning)) built.warnings.push_back(warning);
  }
  if (auto warning = agent_port_warning(built.revision, herd_.settings.http_address);
      !warning.empty())
    built.warnings.push_back(std::move(warning));
  for (const auto& [network, address] : fixed_addresses_of(built.revision)) {
    for (const auto& [name, entry] : book_.all()) {
      if (name != service.name && has_virtual_address(*entry.service, network, address))
        built.warnings.push_back(fmt::format(
            "{0} cannot start while {1} is the virtual IP of {2}. Updating {2} frees that address",
            service.name, address, name));
    }
  }
}

asio::awaitable<Result<BuiltRevision>> RevisionBuilder::build(Service service, json spec,
                                                              bool predates_owner_checks,
                                                              const PlannedObjects* planned) {
  if (const std::string feature = new_feature_in(spec); !feature.empty()) {
    if (auto known = check_hosts_are_upgraded(herd_, feature); !known) co_return known.error();
  }
  BuiltRevision built;
  built.predates_owner_checks = predates_owner_checks;
  if (planned != nullptr) built.planned = *planned;
  const model::ServiceSpec asked(spec);
  auto ports = choose_ports(service, asked, built.planned);
  if (!ports) co_return ports.error();
  built.spec = std::move(spec);
  TaskRevision& revision = built.revision;
  revision.service_id = service.id;
  revision.owner = service.owner;
  revision.checks_owners = true;
  revision.is_global = asked.settings.is_global;
  revision.ports = *std::move(ports);
  revision.service_labels = asked.labels;
  if (asked.settings.is_job) revision.iteration = service.index + 1;
  if (auto found = co_await find_networks(service, built); !found) co_return found.error();
  fill_file_ids(service.owner, built.spec["TaskTemplate"]["ContainerSpec"]);
  revision.task = model::TaskSpec(built.spec["TaskTemplate"]);
  if (auto found = find_files(service, built); !found) co_return found.error();
  co_await find_shared_volumes(revision);
  if (auto checked = co_await check_rights(service, built); !checked) co_return checked.error();
  if (auto checked = check_container_name(service, built); !checked) co_return checked.error();
  add_warnings(service, built);
  if (revision.networks.empty() && !networks_of(revision).empty()) {
    const auto provided =
        co_await provide_network(daemons_.api(), ingress_network_of(service.owner), service.owner);
    if (!provided) co_return provided.error();
  }
  co_return built;
}

}  // namespace dockherd::agent
