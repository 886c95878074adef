// Waits until hosts route new clients by what this agent has told them so far.
//
// Notices reach a peer in order. So when the peer is asked to confirm, it has all earlier ones, and
// only has to wait for its own proxy.
#pragma once

#include <map>
#include <set>

#include "agent/ingress/ingress_service.hpp"

namespace dockherd::agent {

class RoutingBarrier {
 public:
  RoutingBarrier(Herd& herd, NetworkService& networks, IngressService& ingress);

  /// False if its proxy fails, or takes too long.
  asio::awaitable<bool> wait_for_this_host();
  /// Does not wait for hosts that are away or silent. Logs those that fail to confirm.
  asio::awaitable<void> wait_for_all_hosts();

 private:
  asio::awaitable<void> confirm(NodeId asker, std::uint64_t ticket);
  void warn_of_old_routing(const NodeId& host) const;

  Herd& herd_;
  NetworkService& networks_;
  IngressService& ingress_;
  std::uint64_t last_ticket_ = 0;
  std::map<NodeId, std::uint64_t> confirmed_;  // A ticket includes the earlier ones.
};

}  // namespace dockherd::agent
