// What the agent has of its host's network: dockherd-net, the tunnel, and whoever serves names and
// ports.
#pragma once

#include <memory>

#include "agent/network/link_socket.hpp"
#include "agent/network/mesh_linker.hpp"
#include "agent/proxy/proxy_client.hpp"

namespace dockherd::agent {

/// Where a proxy listens it serves names and ports, and they outlive the agent. Else the agent
/// serves them itself.
class HostPrograms {
 public:
  /// For an agent beyond loopback. The arguments outlive it, and `tasks` is closed before its end.
  HostPrograms(TaskGroup& tasks, Clock& clock, const config::AgentConfig& config,
               const config::TunnelHosts& hosts);

  /// Opens the tunnel, where the herd has one for all traffic. Blocks.
  Result<void> open_tunnel();

  LinkPort& links() { return links_; }
  /// Each may be null.
  MeshLinker* mesh() { return mesh_.get(); }
  NamesPort* names() { return proxy_.get(); }
  IngressRelay* relay();

 private:
  TaskGroup& tasks_;
  Clock& clock_;
  const config::AgentConfig& config_;
  LinkSocket links_;
  std::unique_ptr<MeshLinker> mesh_;
  std::unique_ptr<ProxyClient> proxy_;
  std::unique_ptr<HaproxyRelay> own_relay_;
};

}  // namespace dockherd::agent
