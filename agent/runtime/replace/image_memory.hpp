// With containerd's image store a daemon may drop an image when a build or a load takes its tag,
// although containers run on it. An update has to know which of their settings came from it, so the
// agent remembers that in Herd::image_settings.
#pragma once

#include <map>
#include <string>

#include "agent/state/herd.hpp"
#include "docker_client/docker.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::agent {

/// Owned by Node. Its work runs in herd.tasks. One thread only.
class ImageMemory {
 public:
  ImageMemory(Herd& herd, docker_client::Docker& docker) : herd_(herd), docker_(docker) {}

  void listed(const docker_client::ContainerSummary& summary);
  void removed(const std::string& container) { images_.erase(container); }

 private:
  asio::awaitable<void> learn();

  Herd& herd_;
  docker_client::Docker& docker_;
  std::map<std::string, std::string> images_;  // Ids, by the containers' ids.
  bool is_learning_ = false;
};

}  // namespace dockherd::agent
