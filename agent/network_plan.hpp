// Which addresses of this machine an agent uses, from its configuration and the machine's
// interfaces: both the start and `--check` ask here. Leaves nothing open.
#pragma once

#include <string>

#include "base/error.hpp"
#include "bus/beacon_discovery.hpp"
#include "bus/gossip_discovery.hpp"
#include "bus/network_interface.hpp"
#include "bus/zmq_transport.hpp"
#include "config/agent_config.hpp"

namespace dockherd::agent {

/// The interface by which this host reaches the others: the configured one, else the beacon's, else
/// that of the default route, or loopback without keys and "insecure". Fails, like all functions
/// here, with bad_config and the wrong setting when this host does not have such an interface or
/// address.
Result<bus::NetworkInterface> outside_interface(const config::AgentConfig& config);

/// The same, or the tunnel's where the herd has one.
Result<bus::NetworkInterface> bus_interface(const config::AgentConfig& config);

/// The hosts of the tunnel, by the cluster file and the herd's settings.
config::TunnelHosts tunnel_hosts(const config::AgentConfig& config,
                                 const config::SettingsStore* store);

/// The address by which this host is known outside. `interface` is outside_interface().
std::string host_address(const config::AgentConfig& config, const bus::NetworkInterface& interface);

/// The mailbox of the bus on that interface.
bus::ZmqTransportSettings mailbox_settings(const config::AgentConfig& config,
                                           const bus::NetworkInterface& interface);

/// `config.beacon` must be set. The beacon uses the interface of the bus unless it has its own.
Result<bus::BeaconSettings> beacon_settings(const config::AgentConfig& config,
                                            const bus::NetworkInterface& interface);

/// `config.gossip` must be set.
Result<bus::GossipSettings> gossip_settings(const config::AgentConfig& config);

/// Where other agents call when the herd has a key: at the address of the bus.
struct AgentsPlan {
  HostPort listen;  ///< Port 0: the system's choice.
  std::string advertised;
};
AgentsPlan agents_plan(const config::AgentConfig& config, const bus::NetworkInterface& interface);

/// Whether this host has the address that HTTP is to listen on.
Result<void> check_http_address(const config::AgentConfig& config);

/// "ADDRESS:PORT" at which others reach the HTTP API. For a listener on all addresses it is the
/// address at which peers reach the bus.
std::string advertised_http(const config::AgentConfig& config,
                            const bus::NetworkInterface& interface);

}  // namespace dockherd::agent
