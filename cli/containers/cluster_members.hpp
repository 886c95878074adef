// Lets every command name a cluster's container as `ssh` does: CLUSTER/MEMBER.
#pragma once

#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

/// The member of a cluster in list-clusters: "web-1", or "web" for the first of that service. Null
/// when there is none.
const json& member_named(const json& cluster, std::string_view name);

/// The references, with the container's name for each that is CLUSTER/MEMBER. One that is also a
/// HOST/NAME stays that.
std::vector<std::string> with_members_resolved(HerdClient& herd,
                                               std::vector<std::string> references);

}  // namespace dockherd::cli
