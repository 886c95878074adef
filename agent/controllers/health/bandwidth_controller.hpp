// Asks dockherd-net to limit containers to the bandwidth in their label.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/health/monitored_containers.hpp"
#include "agent/network/link_port.hpp"

namespace dockherd::agent {

class BandwidthController {
 public:
  /// `port` is null on a host without dockherd-net.
  BandwidthController(Herd& herd, MonitoredContainers& monitored, LinkPort* port,
                      ControlLoop& loop);

 private:
  void reconcile();
  asio::awaitable<Result<void>> apply(net::LimitRates wanted);

  Herd& herd_;
  MonitoredContainers& monitored_;
  LinkPort* port_;
  ControlLoop& loop_;
  // Empty at first, because the previous agent's limits still apply.
  std::optional<net::LimitRates> asked_;
  TimePoint again_{};
  std::string failure_;
};

}  // namespace dockherd::agent
