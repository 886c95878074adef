#include "agent/controllers/services/new_volumes.hpp"

#include <algorithm>

#include "base/event_time.hpp"
#include "base/json_path.hpp"
#include "placement/data_places.hpp"

namespace dockherd::agent {

void label_new_volumes(json& body, const std::vector<std::string>& volumes,
                       std::span<const placement::HostFacts> hosts, WallTime now) {
  if (!member_at(body, {"HostConfig", "Mounts"}).is_array()) return;
  for (json& mount : body["HostConfig"]["Mounts"]) {
    const std::string name = find_text(mount, "Source");
    const auto has_it = [&name](const placement::HostFacts& host) {
      return host.volumes.contains(name);
    };
    if (std::ranges::contains(volumes, name) && std::ranges::none_of(hosts, has_it))
      mount["VolumeOptions"]["Labels"][std::string(placement::created_label)] =
          event_time_text(std::chrono::nanoseconds(now.time_since_epoch()).count());
  }
}

}  // namespace dockherd::agent
