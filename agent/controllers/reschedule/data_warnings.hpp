// After a container with data was rescheduled, the data exists twice: on the lost host, and in the
// successor's volumes, which started empty. Both containers get a warning of the kind "data" until
// somebody has chosen between them.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "agent/runtime/local_data.hpp"
#include "agent/state/herd.hpp"
#include "docker_client/docker.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::agent {

/// Owned by SupersededWatcher. Its work runs in herd.tasks.
class DataWarnings {
 public:
  DataWarnings(Herd& herd, docker_client::Docker& docker) : herd_(herd), docker_(docker) {}

  void listed(const docker_client::ContainerSummary& summary);
  void removed(const std::string& id) { parties_.erase(id); }

 private:
  /// A superseded container, or a successor that started empty.
  struct Party {
    json entry;                    // In the daemon's list.
    std::string old_host, old_id;  // Empty for the superseded one.
    std::int64_t created = 0;      // Seconds since 1970.
    std::optional<LocalData> data = {};
  };

  asio::awaitable<void> watch();
  asio::awaitable<std::string> warning_for(std::string id, Party party);
  asio::awaitable<bool> is_open(Party successor);

  Herd& herd_;
  docker_client::Docker& docker_;
  std::map<std::string, Party> parties_;  // By id.
  bool is_watching_ = false;
};

}  // namespace dockherd::agent
