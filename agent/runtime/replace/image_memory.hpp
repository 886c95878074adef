// With containerd's image store a daemon may drop an image when a build or a load takes its tag,
// although containers run on it. An update has to know which of their settings came from it, so the
// agent remembers them.
#pragma once

#include <map>
#include <string>

#include "agent/state/herd.hpp"
#include "docker_client/docker.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::agent {

/// Owned by Node. Its work runs in herd.tasks.
class ImageMemory {
 public:
  ImageMemory(Herd& herd, docker_client::Docker& docker);

  /// What an update needs of the image with this id; null when it is not known.
  json settings_of(const std::string& image) const {
    return settings_.contains(image) ? settings_.at(image) : json();
  }

 private:
  void listed(const docker_client::ContainerSummary& summary);
  asio::awaitable<void> learn();

  Herd& herd_;
  docker_client::Docker& docker_;
  std::map<std::string, std::string> images_;  // Ids, by the containers' ids.
  std::map<std::string, json> settings_;       // By the image's id.
  bool is_learning_ = false;
};

}  // namespace dockherd::agent
