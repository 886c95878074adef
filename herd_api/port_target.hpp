// Where GET /herd/port may connect to, according to a container's inspection. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/json_path.hpp"

namespace dockherd::herd_api {

struct PortTarget {
  std::string network_container;       ///< The container whose network it shares, if any.
  std::vector<std::string> addresses;  ///< IPv4, one for each of its networks.
};

/// Fails if the container is not running, or has no network.
Result<PortTarget> port_target_in(const json& inspection);

}  // namespace dockherd::herd_api
