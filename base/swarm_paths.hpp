// What the herd adds to Swarm mode's API.
#pragma once

#include <string_view>

namespace dockherd {

/// With this header services, tasks, secrets and configs are served, and nodes are listed, in a
/// herd that does not answer as a swarm.
inline constexpr const char* services_header = "X-Dockherd-Services";

/// Calls of our own, which need no swarm either: see docs/reference/herd-api.md.
inline constexpr std::string_view backup_path = "/swarm/backup", compose_plan_path = "/swarm/plan",
                                  compose_deploy_path = "/swarm/deploy",
                                  lookup_path = "/swarm/lookup";

}  // namespace dockherd
