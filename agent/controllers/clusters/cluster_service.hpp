// Translates a service of a cluster's Compose file into the container of its members. Pure.
#pragma once

#include <map>
#include <string>

#include "agent/controllers/workloads/cluster.hpp"

namespace dockherd::agent {

/// `service` is in long form, and `written` is the same as the file has it. `where` begins the
/// names in errors. `volumes`: the names in the file, and what the hosts call them.
Result<ClusterService> cluster_service_of(const json& service, const json& written,
                                          const std::string& where,
                                          const std::map<std::string, std::string>& volumes);

}  // namespace dockherd::agent
