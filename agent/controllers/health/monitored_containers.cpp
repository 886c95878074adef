#include "agent/controllers/health/monitored_containers.hpp"

#include "base/json_path.hpp"
#include "base/move_names.hpp"

namespace dockherd::agent {

Wards::Wards(Herd& herd) : herd_(herd) {
  herd.events.container_listed.connect(std::bind_front(&Wards::listed, this));
  herd.events.container_removed.connect([this](const std::string& id) {
    wards_.erase(id);
    herd_.warnings.erase(id);
  });
  herd.events.container_event.connect([this](const docker_client::DockerEvent& event) {
    if (event.action == "kill" && wards_.contains(event.id))
      wards_.at(event.id).signalled = herd_.clock.now();
  });
}

void Wards::listed(const docker_client::ContainerSummary& summary) {
  const auto has = [&summary](const char* label) { return summary.labels.contains(label); };
  const bool may_be_cured = herd_.settings.unhealthy != placement::Cure::ignore &&
                            summary.health != docker_client::Health::none;
  if (!may_be_cured && !has(placement::unhealthy_label) && !has(placement::disk_label) &&
      !has(placement::bandwidth_label) && !wards_.contains(summary.id))
    return;
  const auto entry = parse_json(summary.raw);
  if (!entry) return;
  const json& labels = member_at(*entry, {"Labels"});
  Ward& ward = wards_[summary.id];
  ward.owner = find_text(labels, trust::owner_label);
  ward.care = placement::read_care_labels(labels);
  if (!ward.care.cure)
    ward.care.cure = ward.care.is_resident ? placement::Cure::ignore : herd_.settings.unhealthy;
  ward.runs = summary.state == "running";
  ward.is_healthy = summary.health == docker_client::Health::healthy;
  ward.is_unhealthy = summary.health == docker_client::Health::unhealthy;
  ward.serves_a_move =
      !summary.names.empty() && serves_a_move(summary.names.front(), find_text(labels, move_label));
  ward.addresses.clear();
  for (const json& network : member_at(*entry, {"NetworkSettings", "Networks"})) {
    for (const char* key : {"IPAddress", "GlobalIPv6Address"}) {
      if (const auto address = net::plain_address(find_text(network, key)))
        ward.addresses.push_back(*address);
    }
  }
  if (ward.care.error) warn(summary.id, "label", ward.care.error->message);
}

void Wards::warn(const std::string& id, const std::string& kind, const std::string& text) {
  if (wards_.contains(id)) herd_.warn_of(id, wards_.at(id).owner, kind, text);
}

}  // namespace dockherd::agent
