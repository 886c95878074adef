#include "programs/volume_sync/fence.hpp"

#include <condition_variable>
#include <mutex>

#include "programs/volume_sync/freezer.hpp"

namespace dockherd::volume_sync {

std::jthread start_fence(std::string cgroups, FenceDeadlines deadlines) {
  const Freezer trial(cgroups, {});  // Fails now if the cgroups cannot be opened.
  const auto began = std::chrono::steady_clock::now();
  return std::jthread([began, cgroups = std::move(cgroups),
                       deadlines = std::move(deadlines)](const std::stop_token& called_off) {
    for (const auto& [left, container] : deadlines) {
      std::mutex unshared;
      std::unique_lock lock(unshared);
      std::condition_variable_any().wait_until(lock, called_off, began + left,
                                               [] { return false; });
      if (called_off.stop_requested()) return;
      Freezer(cgroups, {container}).kill();
    }
  });
}

}  // namespace dockherd::volume_sync
