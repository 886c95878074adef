// Which hosts have data in a volume, and the record that says which host's contents count.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine_api/herd/herd_calls.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::engine_api {

struct VolumeUsage {
  std::int64_t bytes = -1;  ///< Of its files; -1: not known.
  bool is_mounted = false;
  placement::VolumeHome home;
};
using VolumeUsages = std::map<std::string, VolumeUsage>;  ///< By name.

/// Asks each host for the sizes of its volumes. A daemon walks all their files for that, so a host
/// may not make it by `deadline`: then it has no value.
asio::awaitable<std::vector<std::optional<VolumeUsages>>> volume_usages(ApiContext& context,
                                                                        std::vector<HerdNode> hosts,
                                                                        TimePoint deadline);

/// Reads an answer to GET /system/df. Each volume has the newer of its two homes. Pure.
std::optional<VolumeUsages> read_volume_usages(const HostAnswer& answer);

/// The home that a volume's inspection or list entry records for another volume; none unless the
/// herd has written it. Pure.
placement::VolumeHome recorded_home(const json& record);

/// Makes `home` the home of a volume on these hosts, in place of `before`. Returns whether all
/// have taken it.
asio::awaitable<bool> record_home(ApiContext& context, std::vector<HerdNode> hosts,
                                  std::string volume, std::string home,
                                  placement::VolumeHome before);
asio::awaitable<void> remove_home_record(ApiContext& context, std::vector<HerdNode> hosts,
                                         std::string volume);

/// The volumes that have data on several hosts, or only away from their home while no container
/// mounts them: [{"Name", "Home", "Sizes": {HOST: bytes}, "Mounted": [HOST]}]. Pure.
json volume_conflicts(const std::map<std::string, VolumeUsages>& by_host);

}  // namespace dockherd::engine_api
