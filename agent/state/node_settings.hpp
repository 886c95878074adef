// What a node gets at its start: its ports to the outside, and its settings.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "bus/discovery.hpp"
#include "bus/event_bus.hpp"
#include "bus/transport.hpp"
#include "config/hosts/tunnel_hosts.hpp"
#include "config/node_options.hpp"
#include "config/settings_store.hpp"
#include "docker_client/docker.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/herd_port.hpp"
#include "http/upstream_pool.hpp"
#include "trust/herd_key.hpp"
#include "trust/user_book.hpp"

namespace dockherd::agent {

class Database;
class HistoryDatabase;
class IngressRelay;
class LinkPort;
class MachinePort;
class NamesPort;
class VolumeToolPort;

/// Everything through which a node reaches the outside. All outlive the node.
struct NodePorts {
  asio::any_io_executor executor;
  Clock& clock;
  bus::Transport& transport;
  std::vector<bus::Discovery*> discoveries;
  docker_client::Docker& docker;
  const trust::UserBook* users = nullptr;     ///< Null in a herd without users.
  NamesPort* names = nullptr;                 ///< Null: the agent answers names itself.
  config::SettingsStore* settings = nullptr;  ///< Null: it takes no herd-wide settings.
  LinkPort* links = nullptr;                  ///< Null: networks are host-local.
  IngressRelay* relay = nullptr;  ///< Null: each host serves its own published ports only.
  engine_api::NodeCaller* caller = nullptr;  ///< Null: daemons and agents are called by HTTP.
  VolumeToolPort* volume_tools = nullptr;    ///< Null: helpers are attached to by HTTP.
  Database* database = nullptr;              ///< Null: records are kept in labels.
  HistoryDatabase* history = nullptr;        ///< Null: this host keeps no history.
  MachinePort* machine = nullptr;            ///< Null: its disks, CPUs and memory are not measured.
  http::UpstreamTls upstream_tls = {};
  trust::HerdKeys keys = {};  ///< For secrets; empty in a herd without a key.
};

struct NodeSettings : config::NodeOptions {
  NodeId id;
  std::string daemon_address;  ///< For streams; see engine_api::ApiSettings.
  std::string http_address;    ///< "ADDRESS:PORT" that clients reach us by.
  std::string agents_address;  ///< The same for other agents; empty: as clients do.
  bool tls = false;            ///< Clients connect by TLS.
  std::string link_address;    ///< This host's address for other hosts' networks.
  /// What other hosts are told in its place: the address behind a NAT, or in the tunnel.
  std::string advertised_address;
  std::string host_address;                ///< Where clients reach its published ports.
  std::vector<std::uint16_t> agent_ports;  ///< TCP, where other agents call.
  bool is_meshed = false;                  ///< All traffic between hosts goes through the tunnel.
  config::TunnelHosts hosts_in_file;       ///< The tunnel's hosts, as the cluster file lists them.
  bool encrypts_links = false;             ///< The herd has a key.
  /// How long a daemon that is up may take for a start, a removal and the like.
  std::chrono::milliseconds longest_act{600'000};
  bool insecure = false;  ///< Listens beyond loopback without keys; list-nodes says so.
  std::vector<placement::Core> cores;  ///< This machine's.
  /// The agent's Unix sockets that containers can mount, as systemd holds them; else empty.
  std::string herd_socket, manager_socket;
  std::uint64_t random_seed = 0;  ///< For every random choice of the node.
};

}  // namespace dockherd::agent
