// Warns of containers that use more disk than their label says, and then stops them.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/health/monitored_containers.hpp"
#include "agent/runtime/own_containers.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

enum class DiskStep { none, warn, last_warning, stop };

/// A container is warned of from nine tenths of its limit, and is stopped when it is over the limit
/// at two checks in a row. Pure.
DiskStep plan_disk_step(const placement::LimitLabels& policy, std::int64_t used, bool was_over);

class DiskController {
 public:
  DiskController(Herd& herd, const OwnContainers& own_containers, MonitoredContainers& monitored,
                 ControlLoop& loop);

 private:
  asio::awaitable<Result<void>> measure();
  asio::awaitable<Result<std::uint64_t>> usage_of(const Result<json>& inspection,
                                                  std::optional<Result<VolumeSizes>>& volumes);
  asio::awaitable<Result<void>> stop(std::string id, std::string usage);

  Herd& herd_;
  const OwnContainers& own_containers_;
  MonitoredContainers& monitored_;
  ControlLoop& loop_;
  std::set<std::string> beyond_;  // Those that were over their limit at the last check.
};

}  // namespace dockherd::agent
