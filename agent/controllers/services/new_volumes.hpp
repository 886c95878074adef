// Labels the volumes that Docker creates for a task with the time, so that placement can tell them
// from older ones of the same name. Pure.
#pragma once

#include <span>

#include "base/clock.hpp"
#include "base/json_reader.hpp"
#include "placement/placement_filter.hpp"

namespace dockherd::agent {

/// Adds placement::created_label to the mounts of those `volumes` that none of the hosts has.
void label_new_volumes(json& body, const std::vector<std::string>& volumes,
                       std::span<const placement::HostFacts> hosts, WallTime now);

}  // namespace dockherd::agent
