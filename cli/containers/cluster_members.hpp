// Lets every command name the container of a cluster or a project as `ssh` does: CLUSTER/MEMBER.
#pragma once

#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

/// The references, with the container's name for each that is CLUSTER/MEMBER. Where a host has the
/// cluster's name, it stays a HOST/NAME.
std::vector<std::string> with_members_resolved(HerdClient& herd,
                                               std::vector<std::string> references);

/// Lost hosts count, and so does any name when the hosts cannot be listed.
bool may_be_host(HerdClient& herd, std::string_view name);

}  // namespace dockherd::cli
