#include "engine_api/containers/copies_under_way.hpp"

#include <algorithm>

#include "placement/volume_home.hpp"

namespace dockherd::engine_api {

namespace {

/// By then the container is listed, or it was not created.
constexpr std::chrono::seconds listing_timeout{10};

bool has_label(const placement::ContainerFacts& container, std::string_view label,
               const std::string& value) {
  const auto found = container.labels.find(std::string(label));
  return found != container.labels.end() && found->second == value;
}

}  // namespace

void CopiesUnderWay::note(const placement::CreateRules& rules, const std::string& host,
                          TimePoint now) {
  if (rules.service.empty()) return;
  copies_.push_back({rules.project, rules.service, rules.copy, host, now});
}

void CopiesUnderWay::add_to(std::vector<placement::HostFacts>& hosts,
                            const placement::CreateRules& rules, TimePoint now) {
  std::erase_if(copies_, [now](const Copy& copy) { return now - copy.since > listing_timeout; });
  for (const Copy& copy : copies_) {
    const bool is_same = copy.project == rules.project && copy.service == rules.service;
    if (!is_same || copy.number == rules.copy) continue;
    const std::string number = std::to_string(copy.number);
    const auto is_it = [&](const placement::ContainerFacts& container) {
      return has_label(container, placement::copy_label, number) &&
             has_label(container, placement::service_label, copy.service) &&
             has_label(container, placement::project_label, copy.project);
    };
    const bool is_listed = std::ranges::any_of(
        hosts, [&](const auto& host) { return std::ranges::any_of(host.containers, is_it); });
    const auto host =
        std::ranges::find_if(hosts, [&](const auto& each) { return each.id == copy.host; });
    if (is_listed || host == hosts.end()) continue;
    placement::ContainerFacts container;
    container.id = copy.service + " " + number;
    container.labels = {{std::string(placement::project_label), copy.project},
                        {std::string(placement::service_label), copy.service},
                        {std::string(placement::copy_label), number}};
    host->containers.push_back(std::move(container));
  }
}

}  // namespace dockherd::engine_api
