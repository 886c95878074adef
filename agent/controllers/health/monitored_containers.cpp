#include "agent/controllers/health/monitored_containers.hpp"

#include "base/json_path.hpp"
#include "base/move_names.hpp"

namespace dockherd::agent {

MonitoredContainers::MonitoredContainers(Herd& herd) : herd_(herd) {
  herd.events.container_listed.connect(std::bind_front(&MonitoredContainers::listed, this));
  herd.events.container_removed.connect([this](const std::string& id) { monitored_.erase(id); });
  herd.events.container_event.connect([this](const docker_client::DockerEvent& event) {
    if (event.action == "kill" && monitored_.contains(event.id))
      monitored_.at(event.id).signalled = herd_.clock.now();
  });
}

void MonitoredContainers::listed(const docker_client::ContainerSummary& summary) {
  const auto has = [&summary](const char* label) { return summary.labels.contains(label); };
  const bool has_remedy = herd_.settings.unhealthy != placement::Remedy::ignore &&
                          summary.health != docker_client::Health::none;
  if (!has_remedy && !has(placement::unhealthy_label) && !has(placement::disk_label) &&
      !has(placement::bandwidth_label) && !monitored_.contains(summary.id))
    return;
  const auto entry = parse_json(summary.raw);
  if (!entry) return;
  const json& labels = member_at(*entry, {"Labels"});
  MonitoredContainer& container = monitored_[summary.id];
  container.owner = find_text(labels, trust::owner_label);
  container.policy = placement::read_limit_labels(labels);
  if (!container.policy.remedy)
    container.policy.remedy =
        container.policy.is_pinned ? placement::Remedy::ignore : herd_.settings.unhealthy;
  container.runs = summary.state == "running";
  container.is_healthy = summary.health == docker_client::Health::healthy;
  container.is_unhealthy = summary.health == docker_client::Health::unhealthy;
  container.serves_a_move =
      !summary.names.empty() && serves_a_move(summary.names.front(), find_text(labels, move_label));
  container.addresses.clear();
  for (const json& network : member_at(*entry, {"NetworkSettings", "Networks"})) {
    for (const char* key : {"IPAddress", "GlobalIPv6Address"}) {
      if (const auto address = net::plain_address(find_text(network, key)))
        container.addresses.push_back(*address);
    }
  }
  if (container.policy.error) warn(summary.id, fault_kinds::label, container.policy.error->message);
}

void MonitoredContainers::warn(const std::string& id, const FaultKind& kind,
                               const std::string& text) {
  if (monitored_.contains(id)) herd_.warn_of(id, monitored_.at(id).owner, kind, text);
}

}  // namespace dockherd::agent
