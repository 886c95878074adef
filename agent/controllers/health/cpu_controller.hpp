// This machine's cores, and who may run on which.
#pragma once

#include <filesystem>

#include "agent/runtime/replace/move_parts.hpp"

namespace dockherd::agent {

/// `folder`: /sys/devices/system/cpu. Only CPUs that are online; none when it cannot be read.
std::vector<placement::Core> read_cores(const std::filesystem::path& folder);

/// Takes containers off the CPUs that others have for themselves, and gives them back those that
/// are free again.
asio::awaitable<void> keep_cpus_apart(const MoveParts& parts, const placement::ShareLedger& shares);

}  // namespace dockherd::agent
