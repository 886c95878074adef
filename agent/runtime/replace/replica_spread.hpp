// Keeps a service's replicas apart when one moves, so that it survives the loss of a host.
#pragma once

#include <algorithm>

#include "agent/runtime/replace/move_hosts.hpp"

namespace dockherd::agent {

/// Reorders ranked `hosts`. The container's own preferences still come first.
inline void prefer_hosts_without(const std::map<NodeId, std::int64_t>& replicas,
                                 std::vector<FittingHost>& hosts) {
  const auto rank = [&replicas](const FittingHost& host) {
    return std::pair(!host.is_preferred, replicas.contains(id_of(host.node)));
  };
  std::ranges::stable_sort(hosts, {}, rank);
}

}  // namespace dockherd::agent
