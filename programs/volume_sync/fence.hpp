// Kills containers at a deadline. This program and the containers outlive a Docker daemon that has
// crashed or hangs, and then the agent has no other way to stop them.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <thread>

namespace dockherd::volume_sync {

/// The ids of containers, by the time that each has left.
using FenceDeadlines = std::multimap<std::chrono::milliseconds, std::string>;

/// Destroying the result calls it off. `cgroups`: the host's /sys/fs/cgroup. It needs the host's
/// process ids.
std::jthread start_fence(std::string cgroups, FenceDeadlines deadlines);

}  // namespace dockherd::volume_sync
