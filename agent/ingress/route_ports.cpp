#include "agent/ingress/route_ports.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds route_ports_look{5}, open_port_probe_interval{60};
/// A program may need some time to start.
constexpr int refusals_before_a_warning = 3;

struct PortWatch {
  IngressTarget target;
  std::string owner;
  int refusals = 0;
  TimePoint next_probe;
};
using PortWatches = std::map<std::string, PortWatch>;  // By container.

PortWatches with_present_containers(PortWatches before, Herd& herd, const IngressService& ingress) {
  PortWatches watches;
  for (const auto& [route, targets] : ingress.plan().own_web) {
    for (const IngressTarget& target : targets) {
      watches.insert(before.extract(target.container));
      PortWatch& watch = watches[target.container];
      watch.target = target;
      watch.owner = ingress.routes().at(route).owner;
    }
  }
  for (const auto& [container, watch] : before)
    herd.warn_of(container, "", fault_kinds::closed_port, "");
  return watches;
}

std::string closed_port_warning(const PortWatch& watch) {
  if (watch.refusals < refusals_before_a_warning) return "";
  return "nothing listens at its port " + std::to_string(watch.target.port) +
         ", so its routes answer 503: set the right port with the label dockherd.http.port, and "
         "have the program listen on 0.0.0.0";
}

}  // namespace

asio::awaitable<void> watch_route_ports(Herd& herd, const IngressService& ingress,
                                        IngressRelay& relay) {
  for (PortWatches watches;;) {
    co_await herd.clock.sleep_for(route_ports_look);
    watches = with_present_containers(std::move(watches), herd, ingress);
    for (auto& [container, watch] : watches) {
      if (herd.clock.now() < watch.next_probe) continue;
      const bool is_refused = co_await relay.is_refused_by(herd.clock, watch.target);
      if (!is_refused) watch.next_probe = herd.clock.now() + open_port_probe_interval;
      watch.refusals = is_refused ? watch.refusals + 1 : 0;
      herd.warn_of(container, watch.owner, fault_kinds::closed_port, closed_port_warning(watch));
    }
  }
}

}  // namespace dockherd::agent
