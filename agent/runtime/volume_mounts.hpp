// The named volumes that the body of a create mounts. Pure.
#pragma once

#include <map>
#include <string>

#include "base/json_reader.hpp"

namespace dockherd::agent {

/// For each volume, whether the container may write to it.
using VolumeMounts = std::map<std::string, bool>;

/// `with_folders` adds the host's folders by their paths, except those of the system.
VolumeMounts volume_mounts_in(const json& body, bool with_folders = false);

}  // namespace dockherd::agent
