#include "agent/runtime/volume_group.hpp"

#include <algorithm>

#include "base/hex.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

placement::VolumePolicy VolumeGroup::policy() const {
  placement::VolumePolicy all;
  for (const auto& [name, volume] : volumes) {
    if (const auto own = placement::read_volume_policy(volume.policy))
      all = placement::stricter(std::move(all), *own);
  }
  return all;
}

std::string VolumeGroup::names() const {
  std::vector<std::string> all;
  all.reserve(volumes.size());
  for (const auto& [name, volume] : volumes)
    all.push_back(is_anonymous_volume(name) ? name.substr(0, 12) : name);
  return join(all);
}

bool VolumeGroup::is_guarded() const {
  return !standbys.empty() || !former.empty() || is_promoting || is_restoring ||
         policy().standbys > 0;
}

const StandbyHost* VolumeGroup::standby_on(const std::string& host) const {
  const auto found = std::ranges::find(standbys, host, &StandbyHost::host);
  return found == standbys.end() ? nullptr : &*found;
}

StandbyHost* VolumeGroup::standby_on(const std::string& host) {
  const auto found = std::ranges::find(standbys, host, &StandbyHost::host);
  return found == standbys.end() ? nullptr : &*found;
}

const FormerHost* VolumeGroup::former_on(const std::string& host) const {
  const auto found = std::ranges::find(former, host, &FormerHost::host);
  return found == former.end() ? nullptr : &*found;
}

void VolumeGroup::give_to(const std::string& host) {
  primary = host;
  ++epoch;
  failover_after = 0;
  moving_to.clear();
  move.clear();
  is_restoring = false;
  std::erase_if(standbys, [&host](const StandbyHost& each) { return each.host == host; });
  last_sent.erase(host);
  for (auto& [name, volume] : volumes) volume.is_marked = false;
}

void VolumeGroup::note_used_hosts() {
  used = {primary};
  for (const StandbyHost& each : standbys) used.insert(each.host);
  for (const FormerHost& each : former) used.insert(each.host);
}

bool is_anonymous_volume(std::string_view name) {
  constexpr std::size_t digits = 64;
  return name.size() == digits && is_hex(name);
}

}  // namespace dockherd::agent
