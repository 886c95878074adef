// What a container has on its host that no other host has.
#pragma once

#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/json_reader.hpp"
#include "docker_client/docker.hpp"

namespace dockherd::agent {

struct LocalData {
  std::vector<std::string> things;         ///< "the volume rows", "the folder /srv/x".
  std::vector<std::string> named_volumes;  ///< The names of those among them.
  bool empty() const { return things.empty(); }
};

/// Its volumes, named or anonymous, but none of a file server or a plugin, and the folders that it
/// may write to. `container`: its inspection or list entry. A volume that the daemon does not
/// describe by `deadline` counts.
boost::asio::awaitable<LocalData> local_data_of(docker_client::Docker& docker, json container,
                                                TimePoint deadline);

}  // namespace dockherd::agent
