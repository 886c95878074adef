#include "agent/controllers/projects/release_order.hpp"

#include "agent/controllers/projects/release_checks.hpp"
#include "agent/controllers/projects/release_plan.hpp"
#include "agent/controllers/services/task_needs.hpp"

namespace dockherd::agent {

namespace {

/// A renamed service can share routes and published ports with the old one, but neither volumes nor
/// the ports of one host.
bool may_serve_until_the_end(const Service& service) {
  const TaskNeeds needs = needs_of(service.current());
  return (!routes_of_spec(service.spec).empty() || service.current().has_ingress_ports()) &&
         needs.host_ports.empty() && !needs.wants_to_be_alone;
}

}  // namespace

WriteOrder order_of_writes(const StoredRelease& release, const ReleaseContents& contents,
                           const ObservedServices& services) {
  WriteOrder order;
  const auto add = [&](const std::string& name) {
    (contents.skipped.contains(name) ? order.last : order.first).push_back(name);
  };
  for (const std::string& name : contents.removed) {
    if (release.is_going_back() || !services.contains(name) ||
        !may_serve_until_the_end(*services.at(name).record))
      add(name);
  }
  for (const model::ReleaseService& service : contents.services) add(service.name());
  for (const auto& [name, service] : services) {
    if (!service.status.has_live_containers ||
        service.record->release.step >= release.current_step() ||
        !(service.must_complete || (release.is_going_back() && contents.skipped.contains(name))))
      continue;
    const model::ReleaseService* const wanted = contents.find(name);
    order.waits_for_migration |=
        wanted == nullptr || !changes_of_service(contents, wanted->spec, *service.record).empty();
  }
  return order;
}

bool share_clients(const model::ServiceSpec& one, const model::ServiceSpec& other) {
  const auto entries_of = [](const model::ServiceSpec& spec) {
    std::vector<std::string> entries = routes_of_spec(spec);
    for (const model::PortConfig& port : spec.ports) {
      if (port.published != 0) entries.push_back(port.published_name());
    }
    return entries;
  };
  const std::vector<std::string> own = entries_of(one);
  return std::ranges::find_first_of(own, entries_of(other)) != own.end();
}

}  // namespace dockherd::agent
