// Warns of containers that use more disk than their label says, and then stops them.
#pragma once

#include "agent/controllers/health/monitored_containers.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

/// One thread only.
class DiskKeeper {
 public:
  DiskKeeper(const MoveParts& parts, Wards& wards) : parts_(parts), wards_(wards) {}

  asio::awaitable<void> look();

 private:
  asio::awaitable<Result<std::uint64_t>> usage_of(std::string id,
                                                  std::optional<Result<VolumeSizes>>& volumes);
  asio::awaitable<void> stop(std::string id, std::string usage);

  const MoveParts& parts_;
  Wards& wards_;
  std::set<std::string> beyond_;  // At the last look.
  std::set<std::string> stopping_;
};

}  // namespace dockherd::agent
