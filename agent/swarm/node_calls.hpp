// The calls below /nodes. Every host is a node, and counts as a manager.
#pragma once

#include "agent/api/action_routes.hpp"
#include "agent/controllers/services/swarm_hosts.hpp"
#include "agent/swarm/swarm_call.hpp"

namespace dockherd::agent {

class NodeCalls {
 public:
  NodeCalls(Herd& herd, Store& store, SwarmHosts& hosts, ActionRoutes& actions)
      : herd_(herd), store_(store), hosts_(hosts), actions_(actions) {}

  asio::awaitable<Result<SwarmAnswer>> serve(SwarmCall call);
  /// Without those that are forgotten.
  ServiceHosts nodes();

 private:
  json view_of(const ServiceHost& host, const SwarmRecord& swarm, const std::string& leader) const;
  Result<SwarmAnswer> list(const SwarmCall& call, const SwarmRecord& swarm);
  asio::awaitable<Result<SwarmAnswer>> update(SwarmCall call, ServiceHost host);
  asio::awaitable<Result<SwarmAnswer>> act(std::string action, std::string hostname,
                                           trust::Principal caller);

  Herd& herd_;
  Store& store_;
  SwarmHosts& hosts_;
  ActionRoutes& actions_;
};

}  // namespace dockherd::agent
