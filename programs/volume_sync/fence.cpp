#include "programs/volume_sync/fence.hpp"

#include <condition_variable>
#include <mutex>

#include "programs/volume_sync/freezer.hpp"

namespace dockherd::volume_sync {

namespace {

/// A daemon that no longer answers may still restart containers.
constexpr std::chrono::milliseconds kill_interval{200};

void enforce_deadlines(const std::stop_token& called_off, const std::string& cgroups,
                       const FenceDeadlines& deadlines,
                       std::chrono::steady_clock::time_point began) {
  std::mutex unshared;
  std::unique_lock lock(unshared);
  for (auto next = began + deadlines.begin()->first;;) {
    std::condition_variable_any().wait_until(lock, called_off, next, [] { return false; });
    if (called_off.stop_requested()) return;
    const auto now = std::chrono::steady_clock::now();
    std::vector<std::string> expired;
    for (const auto& [left, container] : deadlines) {
      if (began + left <= now) expired.push_back(container);
    }
    Freezer(cgroups, expired).kill();
    next = now + kill_interval;
  }
}

}  // namespace

std::jthread start_fence(std::string cgroups, FenceDeadlines deadlines) {
  const Freezer trial(cgroups, {});  // Fails now if the cgroups cannot be opened.
  if (deadlines.empty()) return {};
  return std::jthread(enforce_deadlines, std::move(cgroups), std::move(deadlines),
                      std::chrono::steady_clock::now());
}

}  // namespace dockherd::volume_sync
