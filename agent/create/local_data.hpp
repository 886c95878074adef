// What a container has on its host that no other host has.
#pragma once

#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/json_reader.hpp"
#include "docker_client/docker.hpp"

namespace dockherd::agent {

/// "the volume rows", "the folder /srv/x": its volumes, named or anonymous, but none of a file
/// server or a plugin, and the folders that it may write to. A volume that the daemon does not
/// describe by `deadline` counts.
boost::asio::awaitable<std::vector<std::string>> local_data_of(docker_client::Docker& docker,
                                                               json inspection, TimePoint deadline);

}  // namespace dockherd::agent
