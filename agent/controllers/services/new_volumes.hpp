// Gives a home to the volumes that Docker creates for a task. Pure.
//
// A host that was away may return with an older volume of the same name. The home's time then says
// which of the two is current, even after the service has been removed.
#pragma once

#include <span>

#include "base/json_reader.hpp"
#include "placement/placement_filter.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

/// Adds the label to the mounts of those `volumes` that none of the hosts has. A home that the user
/// has chosen stays.
void label_new_volumes(json& body, const std::vector<std::string>& volumes,
                       std::span<const placement::HostFacts> hosts,
                       const placement::VolumeHome& home);

}  // namespace dockherd::agent
