// Lets the clients of a container on this host finish before it is stopped. A helper container in
// its network namespace counts the connections.
#pragma once

#include "agent/runtime/helper_containers.hpp"
#include "agent/runtime/routing_barrier.hpp"

namespace dockherd::agent {

class ClientDrain {
 public:
  ClientDrain(Herd& herd, const NetworkService& networks, IngressService& ingress,
              RoutingBarrier& barrier, const HelperContainers& helpers)
      : herd_(herd), networks_(networks), ingress_(ingress), barrier_(barrier), helpers_(helpers) {}

  /// Whether the herd sends clients to the container: by a name, a route or a published port.
  bool gets_clients(const std::string& container) const;

  /// For a container that has got its leaving_name(). Waits until no host sends it new clients, and
  /// then up to `timeout` until none is connected. A failure is only logged.
  asio::awaitable<void> drain_leaving(std::string container, Duration timeout);
  /// The same for one that keeps its name, if a replica can take its routes and published ports. It
  /// stays out of those for as long as the result lives.
  asio::awaitable<std::shared_ptr<void>> drain_replica(std::string container, Duration timeout);

  /// To be called before the container is removed, also by an agent that has restarted.
  asio::awaitable<Result<void>> remove_helper(std::string container);

 private:
  std::string helper_of(const std::string& container) const;
  bool is_announced_as_ready(const std::string& container) const;
  asio::awaitable<void> wait_for_clients(std::string container, Duration timeout,
                                         TimePoint not_before);

  Herd& herd_;
  const NetworkService& networks_;
  IngressService& ingress_;
  RoutingBarrier& barrier_;
  const HelperContainers& helpers_;
};

/// The stop timeout of an inspected container, within bounds. Pure.
Duration drain_timeout_of(const json& inspection);

}  // namespace dockherd::agent
