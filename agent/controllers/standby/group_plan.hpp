// Which volumes of a host are copied together, and what their record says of a container. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>
#include "agent/runtime/volume_group.hpp"

namespace dockherd::agent {

using VolumeNames = std::set<std::string>;

/// Returns the volumes of each of the groups `before`, in their order, and then those of new
/// groups. A group is empty when none of its volumes is `wanted`. `mounted` has the volumes of each
/// container.
///
/// A volume that no container mounts stays in its group, as its container may just be replaced.
std::vector<VolumeNames> regroup(const std::vector<VolumeNames>& before,
                                 const std::vector<VolumeNames>& mounted,
                                 const VolumeNames& wanted);

/// Like regroup(), but the first groups keep the volumes in `staying`, whatever the containers and
/// labels say. They can still gain others. `staying[i]` is a part of `before[i]`.
std::vector<VolumeNames> regroup_keeping(const std::vector<VolumeNames>& staying,
                                         const std::vector<VolumeNames>& before,
                                         std::vector<VolumeNames> mounted, VolumeNames wanted);

/// The policy labels that a container's mount gives a volume. Docker cannot change a volume's
/// labels, so these count in their place. Nothing when the mount does not speak of them; one that
/// `dockherd up` has written always does.
std::optional<placement::VolumeLabels> labels_of_mount(const json& inspection,
                                                       const std::string& volume);

/// Leaves `service` and `runs` to the caller. `cpus`: the host's.
GroupContainer group_container_of(const json& inspection, bool is_recreated, std::int64_t cpus);

/// Containers that share namespaces or volumes name each other by ids, which new ones will not
/// have.
void refer_by_names(std::vector<GroupContainer>& containers);

}  // namespace dockherd::agent
