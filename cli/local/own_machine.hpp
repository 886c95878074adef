// Checks the Docker daemon of this machine.
#pragma once

#include "cli/health/diagnosis.hpp"

namespace dockherd::cli {

/// Whether the daemon answers, and whether we and the agent may speak with it; nothing where there
/// is none.
Findings check_own_daemon();

}  // namespace dockherd::cli
