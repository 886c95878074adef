// This machine's cores, and who may run on which.
#pragma once

#include <filesystem>
#include "agent/controllers/control_loop.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

/// `folder`: /sys/devices/system/cpu. Only CPUs that are online; none when it cannot be read.
std::vector<placement::Core> read_cores(const std::filesystem::path& folder);

/// Registers the controller that takes containers off the CPUs that others have for themselves, and
/// gives them back those that are free again.
void keep_cpus_apart(Herd& herd, const Daemons& daemons, const placement::ShareLedger& shares,
                     ControlLoop& loop);

}  // namespace dockherd::agent
