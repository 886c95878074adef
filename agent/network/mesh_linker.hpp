// Tells dockherd-net the hosts of a herd whose traffic all goes through the tunnel. The bus is
// inside the tunnel, so this begins before the agent does.
#pragma once

#include "agent/network/link_port.hpp"
#include "base/log.hpp"
#include "base/wakeup.hpp"
#include "config/agent_config.hpp"

namespace dockherd::agent {

/// Hosts with a public address come first, as others may have to go by way of them. Pure.
net::SetMesh mesh_of(const config::AgentConfig& config, const config::TunnelHosts& hosts);

class MeshLinker {
 public:
  /// `config` has a tunnel, and outlives this.
  MeshLinker(const asio::any_io_executor& executor, const config::AgentConfig& config,
             const config::TunnelHosts& hosts)
      : config_(config), wanted_(mesh_of(config, hosts)), wakeup_(executor) {}

  /// Blocks until this host has its address in the tunnel.
  Result<void> open() const;
  /// Repeats the request now and then, as dockherd-net may have restarted. The arguments outlive
  /// it.
  asio::awaitable<void> keep(LinkPort& links, Clock& clock, Logger log);

  void set_hosts(const config::TunnelHosts& hosts);
  /// The other hosts' addresses in the tunnel.
  std::vector<asio::ip::address_v4> addresses() const;

 private:
  const config::AgentConfig& config_;
  net::SetMesh wanted_;
  Wakeup wakeup_;
};

}  // namespace dockherd::agent
