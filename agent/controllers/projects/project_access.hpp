// Keeps a token for one project from reaching beyond it. Pure.
#pragma once

#include "agent/controllers/projects/project.hpp"

namespace dockherd::agent {

/// Such a token may change what runs inside the project's containers. Fails with 403 if the release
/// needs a volume, network, port, route, foreign secret or privilege that no `present` service has.
Result<void> check_gains_no_access(const std::string& project, const ReleaseContents& wanted,
                                   const ReleaseContents& present);

}  // namespace dockherd::agent
