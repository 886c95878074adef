// The named volumes that the body of a create mounts. Pure.
#pragma once

#include <map>
#include <string>

#include "base/json_reader.hpp"

namespace dockherd::agent {

/// For each volume, whether the container may write to it.
using VolumeMounts = std::map<std::string, bool>;

VolumeMounts volume_mounts_in(const json& body);

}  // namespace dockherd::agent
