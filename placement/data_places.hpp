// Finds the hosts that have a container's data: the contents of its volumes, and the folders that
// it mounts. Every way of placing a container goes by this. A volume has the same name on all
// hosts, but each host has its own contents. Pure.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "placement/kept_together.hpp"

namespace dockherd::placement {

/// On a volume that Docker has created for a task: when that was, in the format of a home's time. A
/// host that was away may return with an older volume of the same name, and neither has a home.
/// Facts have it as the time of a home without a host.
inline constexpr std::string_view created_label = "dockherd.created";

struct DataPlaces {
  std::string name;  ///< Of the volume, or the folder's path.
  bool is_folder = false;
  Places places;      ///< Empty: its home is not among the hosts.
  std::string home;   ///< Of a volume.
  bool binds = true;  ///< The container is to go to one of `places`.
  /// Only one host has a volume of that name, because its daemon made it by itself.
  bool is_only = false;
  /// No container mounts the volume, and no host has been asked whether it has data in it.
  bool is_presumed = false;
  bool is_doubtful = false;  ///< It is presumed, and no label names a host that has the volume.
  bool is_unsure = false;  ///< Its home has no data, and `places` have not said whether they have.
  bool is_empty = false;   ///< No host has data in the volume.

  /// "volume data is on host1".
  std::string sentence(std::span<const HostFacts> hosts) const;
};

/// A volume is on the hosts where containers mount it, running ones before others; else on those
/// that have data in it, if they were asked; else at its home. A folder is on the hosts that have
/// it. Volumes and folders that no host has, and folders that all have, are left out.
std::vector<DataPlaces> places_of_data(const CreateRules& rules, std::span<const HostFacts> hosts);

/// The volumes of which the hosts should be asked whether they have data: that takes them time, so
/// it is done only when the answer may change `outcome`.
std::vector<std::string> volumes_in_doubt(const CreateRules& rules,
                                          std::span<const HostFacts> hosts,
                                          const FilterOutcome& outcome);

/// What the user has to know when the container is created on `host`: one sentence for each volume
/// or folder whose data is elsewhere.
std::vector<std::string> data_warnings(const CreateRules& rules, std::span<const HostFacts> hosts,
                                       const std::string& host);

}  // namespace dockherd::placement
