// Connects a node to Docker's API and to the host's helper programs, and starts it. The program and
// the simulation both do so through this class.
#pragma once

#include "agent/controllers/workloads/http_work_port.hpp"
#include "agent/node.hpp"
#include "agent/runtime/transfers.hpp"
#include "engine_api/docker_service.hpp"

namespace dockherd::agent {

/// Must live until the node has stopped.
class NodeWiring {
 public:
  /// Without `links` networks stay local to this host, and without `relay` published ports do.
  NodeWiring(Node& node, engine_api::DockerService& docker_api, LinkPort* links, EntryRelay* relay)
      : moves_(docker_api.context()), work_(docker_api.context()) {
    if (links != nullptr) node.link_networks_by(*links);
    if (relay != nullptr) node.serve_ports_by(*relay);
    node.find_hosts_with(docker_api.host_finder());
    node.copy_images_by(docker_api.context());
    node.inspect_with(docker_api.owner_inspection());
    node.start();
    node.move_by(moves_, links);
    node.work_by(work_);
  }

 private:
  HttpMovePort moves_;
  HttpWorkPort work_;
};

}  // namespace dockherd::agent
