// Finds out who owns the objects that a container would use on any host.
#pragma once

#include "agent/state/herd.hpp"
#include "agent/state/host_daemon.hpp"
#include "trust/foreign_objects.hpp"

namespace dockherd::agent {

/// The image, the volumes and the first network of a create body. An object is listed once for each
/// host that has it. Docker's predefined networks have no owner, and are left out.
asio::awaitable<std::vector<trust::OwnedObject>> objects_used_by(const Herd& herd,
                                                                 const Daemons& daemons, json body);

}  // namespace dockherd::agent
