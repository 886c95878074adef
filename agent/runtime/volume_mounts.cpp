#include "agent/runtime/volume_mounts.hpp"

#include "base/contains.hpp"
#include "base/json_path.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

VolumeMounts volume_mounts_in(const json& body) {
  VolumeMounts volumes;
  for (const std::string& bind : strings_in(member_at(body, {"HostConfig", "Binds"}))) {
    const auto parts = split_at(bind, ":");
    if (parts.size() >= 2 && !bind.starts_with('/'))
      volumes[std::string(parts[0])] |=
          parts.size() == 2 || !contains(split_at(parts[2], ","), "ro");
  }
  for (const json& mount : member_at(body, {"HostConfig", "Mounts"})) {
    const std::string name = find_text(mount, "Source");
    if (find_text(mount, "Type") == "volume" && !name.empty())
      volumes[name] |= member_at(mount, {"ReadOnly"}) != true;
  }
  return volumes;
}

}  // namespace dockherd::agent
