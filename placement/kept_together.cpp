#include "placement/kept_together.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "base/text.hpp"

namespace dockherd::placement {

namespace {

constexpr std::size_t most_named = 3;

/// The hosts in `among` with the most such containers. A host may list a container several times.
template <typename Wanted>
Places places_with_most(std::span<const HostFacts> hosts, const Places& among, Wanted wanted) {
  Places places;
  std::size_t most = 1;
  for (const std::size_t place : among) {
    std::set<std::string_view> found;
    for (const ContainerFacts& container : hosts[place].containers) {
      if (wanted(container)) found.insert(container.id);
    }
    if (found.size() < most) continue;
    if (found.size() > most) places.clear();
    most = found.size();
    places.push_back(place);
  }
  return places;
}

/// Where the project's volumes are; empty when it has none.
std::string home_of_volumes(const std::string& project, std::span<const HostFacts> hosts) {
  VolumeHome home;
  for (const HostFacts& host : hosts) {
    for (const auto& [name, volume] : host.volumes) {
      if (volume.project == project) home.take_newer(volume.home);
    }
  }
  return home.host;
}

/// The same host for all containers of a project that has neither volumes nor containers yet.
std::string home_of_project(const std::string& project, std::span<const HostFacts> hosts) {
  std::vector<std::string> names;
  for (const HostFacts& host : hosts) {
    if (host.schedulable && host.daemon_up) names.push_back(host.name);
  }
  return home_among(names, project);
}

/// The hosts with the fewest copies of the container's service.
Places places_with_fewest_copies(const CreateRules& rules, std::span<const HostFacts> hosts,
                                 const Places& among) {
  const auto has_label = [](const ContainerFacts& container, std::string_view label,
                            const std::string& value) {
    const auto found = container.labels.find(std::string(label));
    return found != container.labels.end() && found->second == value;
  };
  Places places;
  std::size_t fewest = 0;
  for (const std::size_t place : among) {
    std::set<std::string_view> copies;
    for (const ContainerFacts& container : hosts[place].containers) {
      if (has_label(container, project_label, rules.project) &&
          has_label(container, service_label, rules.service)) {
        copies.insert(container.id);
      }
    }
    if (!places.empty() && copies.size() > fewest) continue;
    if (copies.size() < fewest) places.clear();
    fewest = copies.size();
    places.push_back(place);
  }
  return places;
}

/// For a container that reaches all hosts: the copies of a service go to different hosts, and the
/// first ones of a project's services to the same one.
Places places_in_project(const CreateRules& rules, std::span<const HostFacts> hosts,
                         const Places& among) {
  if (rules.project.empty()) return {};
  Places apart = rules.service.empty() ? among : places_with_fewest_copies(rules, hosts, among);
  if (apart.empty()) return apart;
  std::string home = home_of_volumes(rules.project, hosts);
  if (home.empty()) home = home_of_project(rules.project, hosts);
  const auto at_home =
      std::ranges::find_if(apart, [&](std::size_t place) { return hosts[place].name == home; });
  if (rules.copy == 1 && at_home != apart.end()) return {*at_home};
  // Copies may be created at the same time, when no host has one yet: so each has its own place.
  const auto first =
      std::ranges::find_if(among, [&](std::size_t place) { return hosts[place].name == home; });
  const auto offset = static_cast<std::size_t>(first == among.end() ? 0 : first - among.begin());
  const std::size_t own = among[(offset + rules.copy - 1) % among.size()];
  if (std::ranges::contains(apart, own)) return {own};
  return apart;
}

}  // namespace

Places places_of_neighbours(const CreateRules& rules, std::span<const HostFacts> hosts,
                            const Places& among) {
  if (rules.reaches_all_hosts()) return places_in_project(rules, hosts, among);
  const std::set<std::string> networks(rules.networks.begin(), rules.networks.end());
  const auto is_neighbour = [&networks](const ContainerFacts& container) {
    return std::ranges::any_of(container.networks, [&networks](const std::string& network) {
      return networks.contains(network);
    });
  };
  if (!rules.project.empty()) {
    Places own = places_with_most(hosts, among, [&](const ContainerFacts& container) {
      const auto project = container.labels.find(std::string(project_label));
      return project != container.labels.end() && project->second == rules.project &&
             is_neighbour(container);
    });
    if (!own.empty()) return own;
  }
  const auto places_named = [&](const std::string& name) {
    Places named;
    for (const std::size_t place : among)
      if (hosts[place].name == name) named.push_back(place);
    return named;
  };
  // The project's own database counts before a proxy that it shares with other projects.
  Places places;
  if (!rules.project.empty()) places = places_named(home_of_volumes(rules.project, hosts));
  if (places.empty()) places = places_with_most(hosts, among, is_neighbour);
  if (!places.empty() || rules.project.empty()) return places;
  return places_named(home_of_project(rules.project, hosts));
}

std::vector<std::string> out_of_reach(const CreateRules& rules, std::span<const HostFacts> hosts,
                                      const std::string& host_name) {
  struct Elsewhere {
    std::vector<std::string> first;
    std::size_t more = 0;
  };
  std::map<std::string, Elsewhere> found;
  for (const std::string& network : rules.networks) {
    if (!rules.linked_networks.contains(network)) found.try_emplace(network);
  }
  const auto note = [&found](const ContainerFacts& container, const HostFacts& host) {
    for (const std::string& network : container.networks) {
      const auto of_network = found.find(network);
      if (of_network == found.end()) continue;
      if (of_network->second.first.size() == most_named) {
        ++of_network->second.more;
        continue;
      }
      const std::string& name = container.names.front();
      std::string where = name.substr(name.starts_with('/') ? 1 : 0);
      where.append(" is on ").append(host.name);
      of_network->second.first.push_back(std::move(where));
    }
  };
  for (const HostFacts& host : hosts) {
    if (host.name == host_name) continue;
    for (const ContainerFacts& container : host.containers) {
      if (!container.names.empty()) note(container, host);
    }
  }
  std::vector<std::string> sentences;
  for (const std::string& network : rules.networks) {
    const Elsewhere& elsewhere = found[network];
    if (elsewhere.first.empty()) continue;
    std::string sentence = "network ";
    sentence.append(network).append(": ").append(join(elsewhere.first));
    if (elsewhere.more > 0) {
      sentence.append(" and ").append(std::to_string(elsewhere.more)).append(" more");
    }
    sentence.append(rules.nameless_networks.contains(network)
                        ? ", and a network without a gateway's address has no names of other "
                          "hosts: not found from "
                        : ", and a network is host-local: out of reach from ");
    sentence.append(host_name);
    sentences.push_back(std::move(sentence));
  }
  return sentences;
}

}  // namespace dockherd::placement
