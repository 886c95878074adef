#include "placement/data_places.hpp"

#include <algorithm>
#include <map>

#include "base/move_names.hpp"
#include "base/text.hpp"

namespace dockherd::placement {
namespace {

template <typename Wanted>
Places places_with(std::span<const HostFacts> hosts, Wanted wanted) {
  Places places;
  for (std::size_t i = 0; i < hosts.size(); ++i)
    if (wanted(hosts[i])) places.push_back(i);
  return places;
}

/// The hosts where containers mount each of these volumes. If running ones do, only they count.
class VolumeUsers {
 public:
  VolumeUsers(const std::vector<std::string>& volumes, std::span<const HostFacts> hosts) {
    for (const std::string& volume : volumes) users_.try_emplace(volume);
    for (std::size_t place = 0; place < hosts.size(); ++place) {
      for (const ContainerFacts& container : hosts[place].containers) note(container, place);
    }
  }

  const Places& of(const std::string& volume) const {
    const Users& users = users_.find(volume)->second;
    return users.running.empty() ? users.all : users.running;
  }

 private:
  struct Users {
    Places running;
    Places all;
  };

  void note(const ContainerFacts& container, std::size_t place) {
    const auto add = [place](Places& places) {
      if (places.empty() || places.back() != place) places.push_back(place);
    };
    // Its data has another name now.
    if (!container.names.empty() && is_from_before_failover(container.names.front(), container.id))
      return;
    for (const std::string& volume : container.volumes) {
      const auto found = users_.find(volume);
      if (found == users_.end()) continue;
      add(found->second.all);
      if (container.is_running) add(found->second.running);
    }
  }

  std::map<std::string, Users> users_;
};

/// Without a container that mounts it.
void place_unused(DataPlaces& found, const Places& holders, bool has_label,
                  std::span<const HostFacts> hosts) {
  const auto has_data = [&](std::size_t place) {
    const auto volume = hosts[place].volumes.find(found.name);
    if (volume != hosts[place].volumes.end()) return volume->second.has_data;
    return hosts[place].is_silent ? std::nullopt : std::optional(false);
  };
  if (found.places.empty()) return;  // Its home is away.
  const std::size_t home = found.places.front();
  if (hosts[home].is_silent) return;
  const bool were_asked =
      std::ranges::any_of(holders, [&](std::size_t each) { return has_data(each).has_value(); });
  if (!were_asked) {
    found.is_presumed = true;
    found.is_doubtful = !has_label || has_data(home).has_value();
  }
  if (has_data(home) != false) return;
  const auto holders_that_say = [&](std::optional<bool> answer) {
    Places places = holders;
    std::erase_if(places, [&](std::size_t each) { return has_data(each) != answer; });
    return places;
  };
  found.places = holders_that_say(true);
  // A daemon takes longest to tell the size when there is much data.
  found.is_unsure = found.places.empty();
  if (found.is_unsure) found.places = holders_that_say(std::nullopt);
  found.is_empty = found.places.empty();
  found.binds = !found.is_empty;
  if (found.is_empty) found.places.push_back(home);
}

/// Empty if it has none, or if a task got a new volume of that name while the home was away.
VolumeHome current_home(const std::string& volume, std::span<const HostFacts> hosts) {
  VolumeHome home;
  std::string last_created;
  for (const HostFacts& host : hosts) {
    const auto found = host.volumes.find(volume);
    if (found == host.volumes.end()) continue;
    const VolumeHome& own = found->second.home;
    home.take_newer(own);
    if (own.host.empty()) last_created = std::max(last_created, own.chosen_when);
  }
  return last_created > home.chosen_when ? VolumeHome() : home;
}

/// The host of the volume that was created last. If that is not known, the same host each time.
std::string presumed_home(const std::string& volume, const Places& holders,
                          std::span<const HostFacts> hosts) {
  std::map<std::string, std::vector<std::string>> by_time;
  for (const std::size_t holder : holders)
    by_time[hosts[holder].volumes.at(volume).home.chosen_when].push_back(hosts[holder].name);
  return home_among(by_time.rbegin()->second, volume);
}

DataPlaces places_of_volume(const std::string& volume, const Places& holders, const Places& users,
                            std::span<const HostFacts> hosts) {
  DataPlaces found;
  found.name = volume;
  const VolumeHome home = current_home(volume, hosts);
  found.is_only = holders.size() == 1 && home.host.empty();
  found.home = home.host.empty() ? presumed_home(volume, holders, hosts) : home.host;
  found.places =
      places_with(hosts, [&found](const HostFacts& host) { return host.name == found.home; });
  if (found.is_only) return found;
  if (users.empty()) {
    place_unused(found, holders, !home.host.empty(), hosts);
  } else {
    found.places = users;
  }
  return found;
}

/// The hosts that have data in a volume, unless a home or a container says which of them counts.
std::vector<std::string> rivals_for(const std::string& volume, std::span<const HostFacts> hosts) {
  if (!VolumeUsers({volume}, hosts).of(volume).empty()) return {};
  if (!current_home(volume, hosts).host.empty()) return {};
  std::vector<std::string> names;
  for (const HostFacts& host : hosts) {
    const auto found = host.volumes.find(volume);
    if (found != host.volumes.end() && found->second.has_data == true) names.push_back(host.name);
  }
  return names;
}

bool has_superseded_user(const std::string& volume, std::span<const HostFacts> hosts,
                         const std::string& name) {
  const auto host = std::ranges::find(hosts, name, &HostFacts::name);
  return host != hosts.end() &&
         std::ranges::any_of(host->containers, [&volume](const ContainerFacts& each) {
           return each.volumes.contains(volume) && !each.names.empty() &&
                  is_superseded(each.names.front(), each.id);
         });
}

}  // namespace

std::string DataPlaces::sentence(std::span<const HostFacts> hosts) const {
  std::vector<std::string> names;
  for (const std::size_t place : places) names.push_back(hosts[place].name);
  return (is_folder ? "" : "volume ") + name +
         (is_unsure && !is_empty ? " may be on " : " is on ") +
         (names.empty() ? home + ", which is down" : join(names));
}

std::vector<DataPlaces> places_of_data(const CreateRules& rules, std::span<const HostFacts> hosts) {
  std::vector<DataPlaces> all;
  const VolumeUsers users(rules.volumes, hosts);
  for (const std::string& volume : rules.volumes) {
    const Places holders = places_with(
        hosts, [&volume](const HostFacts& host) { return host.volumes.contains(volume); });
    if (!holders.empty()) all.push_back(places_of_volume(volume, holders, users.of(volume), hosts));
  }
  // When nothing else decides, the home of the first volume by name does.
  if (!all.empty() && !rules.has_own_rules() && std::ranges::none_of(all, &DataPlaces::binds))
    std::ranges::min_element(all, {}, &DataPlaces::name)->binds = true;
  for (const std::string& folder : rules.folders) {
    const Places having = places_with(hosts, [&folder](const HostFacts& host) {
      return host.daemon_up && !host.is_silent && !host.missing_folders.contains(folder);
    });
    const bool is_missed = std::ranges::any_of(
        hosts, [&folder](const HostFacts& host) { return host.missing_folders.contains(folder); });
    if (!having.empty() && is_missed) all.push_back({folder, true, having, ""});
  }
  return all;
}

std::vector<std::string> volumes_in_doubt(const CreateRules& rules,
                                          std::span<const HostFacts> hosts,
                                          const FilterOutcome& outcome) {
  const std::vector<DataPlaces> all = places_of_data(rules, hosts);
  const bool is_contested = rules.has_own_rules() || !rules.dependencies.empty() || all.size() > 1;
  const auto is_left = [&outcome](const DataPlaces& data) {
    return outcome.fitting.empty() ||
           !std::ranges::binary_search(data.places, outcome.fitting.front());
  };
  std::vector<std::string> volumes;
  for (const DataPlaces& data : all) {
    if (!data.is_presumed) continue;
    if (data.is_doubtful || (is_contested && (outcome.soft_dropped || is_left(data))))
      volumes.push_back(data.name);
  }
  return volumes;
}

std::vector<std::string> data_warnings(const CreateRules& rules, std::span<const HostFacts> hosts,
                                       const std::string& host) {
  std::vector<std::string> sentences;
  for (const DataPlaces& data : places_of_data(rules, hosts)) {
    const bool is_here = std::ranges::any_of(
        data.places, [&](std::size_t place) { return hosts[place].name == host; });
    if (has_superseded_user(data.name, hosts, host))
      sentences.push_back("volume " + data.name + " on " + host +
                          " has the data from before a rescheduling, and nothing that was written "
                          "since. Choose one with: dockherd volume keep HOST/" +
                          data.name);
    if (const auto rivals = rivals_for(data.name, hosts); is_here && rivals.size() > 1)
      sentences.push_back("volume " + data.name + " has data on " + join(rivals) +
                          ", and the container gets the data on " + host +
                          ". Choose one with: dockherd volume keep HOST/" + data.name);
    if (is_here || data.is_empty) continue;
    sentences.push_back(data.sentence(hosts) + ": on " + host +
                        " the container does not get its contents");
  }
  return sentences;
}

}  // namespace dockherd::placement
