// A group whose data was only on hosts that have been forgotten. Its record keeps services from
// starting empty until a user restores a backup or gives the data up. Pure.
#pragma once

#include <algorithm>
#include <functional>

#include "agent/runtime/volume_group.hpp"

namespace dockherd::agent {

inline bool is_stranded(const VolumeGroup& group,
                        const std::function<bool(const std::string&)>& is_forgotten) {
  return is_forgotten(group.primary) &&
         (group.moving_to.empty() || is_forgotten(group.moving_to)) &&
         std::ranges::all_of(group.standbys, is_forgotten, &StandbyHost::host) &&
         std::ranges::all_of(group.former, is_forgotten, &FormerHost::host);
}

/// Whether no volume asks for a standby or a backup any more. `overrides_of` returns the labels
/// that a user has set.
inline bool is_given_up(
    const VolumeGroup& group,
    const std::function<placement::VolumeLabels(const std::string&)>& overrides_of) {
  return std::ranges::all_of(group.volumes, [&](const auto& each) {
    placement::VolumeLabels labels = overrides_of(each.first);
    labels.insert(each.second.policy.begin(), each.second.policy.end());
    const auto policy = placement::read_volume_policy(labels);
    return policy && !policy->asks_for_anything();
  });
}

}  // namespace dockherd::agent
