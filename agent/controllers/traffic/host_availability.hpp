// Keeps this host's Availability in its status, where the health URL and the address hook read it.
#pragma once

#include "agent/controllers/drain/host_switch.hpp"
#include "agent/controllers/traffic/availability_rule.hpp"

namespace dockherd::agent {

class HostAvailability {
 public:
  /// Does nothing without `ports.relay`.
  HostAvailability(Herd& herd, const NodePorts& ports, const Store& store,
                   const NetworkService& networks, IngressService& ingress,
                   const HostSwitch& host_switch, ControlLoop& loop);

  void note_shutdown();
  /// The hosts that may be on the other side of a split.
  const std::vector<std::string>& unreached_hosts() const { return unreached_; }
  bool has_said_goodbye(const std::string& host) const { return departed_.contains(host); }

 private:
  Duration reconcile();
  void find_unreached_hosts();
  asio::awaitable<Result<void>> probe_proxy();

  Herd& herd_;
  const Store& store_;
  const NetworkService& networks_;
  IngressService& ingress_;
  const HostSwitch& host_switch_;
  IngressRelay* relay_;
  ControlLoop& loop_;
  AvailabilityRule rule_;
  std::set<std::string> departed_;
  std::vector<std::string> unreached_;
  bool is_shutting_down_ = false;
  bool refuses_visitors_ = false;
};

}  // namespace dockherd::agent
