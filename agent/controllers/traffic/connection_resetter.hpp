// Resets this host's connections with the containers of a lost host, once those run elsewhere. TCP
// would wait 15 minutes for them, and for ever if the client is only reading.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/services/service_book.hpp"
#include "agent/controllers/services/task_table.hpp"
#include "agent/controllers/traffic/stale_connections.hpp"
#include "agent/runtime/routing_barrier.hpp"

namespace dockherd::agent {

class ConnectionResetter {
 public:
  /// Does nothing without `ports.links`.
  ConnectionResetter(Herd& herd, const NodePorts& ports, const NetworkService& networks,
                     const IngressService& ingress, RoutingBarrier& barrier,
                     const ServiceBook& services, const TaskTable& tasks, ControlLoop& loop);

  /// Why connections could not be reset, for as long as they may hang; or empty.
  std::string failure() const;

 private:
  struct LostHost {
    NodeId agent;
    std::string name, address;
    TimePoint since;
    RemoteEnds ends;  // Those that have not been dealt with.
    bool said_goodbye = false;
    int tolerated_misses = 0;  // Of probes, once it has answered one.
    std::optional<TimePoint> back_since = {};
  };

  void note_loss(const NodeId& agent, const NodeStatus& status, bool said_goodbye);
  bool is_in_use(const net::RemoteEnd& end) const;
  std::optional<Duration> reconcile();
  std::set<std::string> replaced_on(const LostHost& host) const;
  asio::awaitable<Result<void>> reset_replaced(std::shared_ptr<LostHost> host,
                                               std::set<std::string> containers);
  asio::awaitable<Result<void>> check_after_return(std::shared_ptr<LostHost> host, NodeId agent);
  asio::awaitable<Result<void>> send(std::shared_ptr<LostHost> host,
                                     std::vector<net::RemoteEnd> ends, bool only_probes);

  Herd& herd_;
  const NodePorts& ports_;
  const NetworkService& networks_;
  const IngressService& ingress_;
  RoutingBarrier& barrier_;
  const ServiceBook& services_;
  const TaskTable& tasks_;
  ControlLoop& loop_;
  std::map<std::string, std::shared_ptr<LostHost>> lost_;  // By name.
  std::set<std::string> failed_over_;                      // See HerdEvents::containers_replaced.
  std::string refusal_;
  TimePoint refused_at_{};
};

}  // namespace dockherd::agent
