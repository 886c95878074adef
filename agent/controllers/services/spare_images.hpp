// Keeps a copy of a service's image on a second host while all its tasks run on this one. The image
// may have been built here, or its registry may refuse the next pull.
#pragma once

#include "agent/controllers/services/service_host.hpp"
#include "agent/controllers/services/swarm_hosts.hpp"
#include "agent/runtime/image_check.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

/// The host that should have the copy; empty if the service needs none from `self`. Pure.
std::string spare_host_for(const Service& service, const ServiceHosts& hosts,
                           const std::string& self);

class SpareImages {
 public:
  SpareImages(Herd& herd, const Daemons& daemons, ServiceBook& book, SwarmHosts& hosts,
              ImageCheck& images, ControlLoop& loop);

 private:
  asio::awaitable<Result<void>> copy_all();
  asio::awaitable<Result<void>> copy(std::string image, HostDaemon spare);

  Herd& herd_;
  const Daemons& daemons_;
  ServiceBook& book_;
  SwarmHosts& hosts_;
  ImageCheck& images_;
};

}  // namespace dockherd::agent
