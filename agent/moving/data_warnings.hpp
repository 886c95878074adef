// After a container with volumes was rescheduled there are two contents of each: those on the lost
// host, and those that its successor began empty. Both containers have a warning of the kind "data"
// until somebody has chosen between them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/state/herd.hpp"
#include "docker_client/docker.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::agent {

/// Owned by SupersededWatcher. Its work runs in herd.tasks. One thread only.
class DataWarnings {
 public:
  DataWarnings(Herd& herd, docker_client::Docker& docker) : herd_(herd), docker_(docker) {}

  void listed(const docker_client::ContainerSummary& summary);
  void removed(const std::string& id) { successors_.erase(id); }

 private:
  struct Successor {
    std::string owner, old_host, old_id;
    std::string volume;        // The first of them.
    std::int64_t created = 0;  // Seconds since 1970.
  };

  asio::awaitable<void> watch();
  asio::awaitable<bool> is_open(Successor successor);

  Herd& herd_;
  docker_client::Docker& docker_;
  std::map<std::string, Successor> successors_;  // By id.
  bool is_watching_ = false;
};

/// The names of the volumes in a container's list entry or inspection. Pure.
std::vector<std::string> volumes_mounted(const json& container);

}  // namespace dockherd::agent
