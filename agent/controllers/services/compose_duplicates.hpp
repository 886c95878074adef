// Docker Compose does not know the herd's services. Run on the same file, it would start a second
// database on the volume of the first. Pure.
#pragma once

#include <vector>

#include "agent/controllers/services/service.hpp"
#include "agent/runtime/volume_mounts.hpp"

namespace dockherd::agent {

struct ComposeContainer {
  std::string service;  ///< Its name in the Compose file; empty: Compose has not created it.
  VolumeMounts volumes;
  std::vector<std::string> command = {};  ///< The entry point and arguments of a one-off container.
  std::string project = {};
};

ComposeContainer compose_container_in(const json& body);

/// Fails if the container would do the same as that service's tasks, on a volume that both write
/// to.
Result<void> check_no_duplicate(const ComposeContainer& container, const Service& service);

}  // namespace dockherd::agent
