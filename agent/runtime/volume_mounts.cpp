#include "agent/runtime/volume_mounts.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

VolumeMounts volume_mounts_in(const json& body, bool with_folders) {
  const auto counts = [with_folders](std::string_view source) {
    return !source.starts_with('/') || (with_folders && !placement::is_system_path(source));
  };
  VolumeMounts volumes;
  for (const std::string& bind : strings_in(member_at(body, {"HostConfig", "Binds"}))) {
    const auto parts = split_at(bind, ":");
    if (parts.size() >= 2 && counts(parts[0]))
      volumes[std::string(parts[0])] |=
          parts.size() == 2 || !std::ranges::contains(split_at(parts[2], ","), "ro");
  }
  for (const json& mount : member_at(body, {"HostConfig", "Mounts"})) {
    const std::string name = find_text(mount, "Source");
    if (find_text(mount, "Type") != "image" && !name.empty() && counts(name))
      volumes[name] |= member_at(mount, {"ReadOnly"}) != true;
  }
  return volumes;
}

}  // namespace dockherd::agent
