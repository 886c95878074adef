// Whether this machine, as a host of a herd, hears and reaches the others.
#pragma once

#include "cli/health/diagnosis.hpp"
#include "cli/local/strangers.hpp"
#include "config/cluster_file.hpp"

namespace dockherd::cli {

/// Nothing when this machine is no host of the herd. `nodes` of list-nodes; `cluster` says how its
/// hosts find each other.
Findings check_own_network(const json& nodes, const config::ClusterFile& cluster,
                           const OwnKeys& keys);

}  // namespace dockherd::cli
