// Gives each keeper its turns, while the daemon is up.
#pragma once

#include "agent/controllers/health/bandwidth_controller.hpp"
#include "agent/controllers/health/disk_controller.hpp"
#include "agent/controllers/health/health_controller.hpp"

namespace dockherd::agent {

/// Owned by Node. Its loops run in herd.tasks from its construction on. One thread only.
class CareService {
 public:
  CareService(const MoveParts& parts, Wards& wards, Mover& mover,
              const placement::ShareLedger& shares, LinkPort* links);

 private:
  asio::awaitable<void> repeat(Duration pause, std::function<asio::awaitable<void>()> look);

  const MoveParts& parts_;
  HealthKeeper health_;
  DiskKeeper disks_;
  BandwidthKeeper bandwidths_;
};

}  // namespace dockherd::agent
