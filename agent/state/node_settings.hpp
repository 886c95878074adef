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
#include "config/node_options.hpp"
#include "docker_client/docker.hpp"
#include "engine_api/herd/herd_port.hpp"
#include "trust/user_book.hpp"

namespace dockherd::agent {

/// Everything through which a node reaches the outside. All outlive the node.
struct NodePorts {
  asio::any_io_executor executor;
  Clock& clock;
  bus::Transport& transport;
  std::vector<bus::Discovery*> discoveries;
  docker_client::Docker& docker;
  const trust::UserBook* users = nullptr;  ///< Null in a herd without users.
};

struct NodeSettings : config::NodeOptions {
  NodeId id;
  std::string http_address;     ///< "ADDRESS:PORT" that clients reach us by.
  std::string agents_address;   ///< The same for other agents; empty: as clients do.
  bool tls = false;             ///< Clients connect by TLS.
  std::string link_address;     ///< This host's address for other hosts' networks.
  bool encrypts_links = false;  ///< The herd has a key.
  /// How long a daemon that is up may take for a start, a removal and the like.
  std::chrono::milliseconds longest_act{600'000};
  bool insecure = false;  ///< Listens beyond loopback without keys; list-nodes says so.
  std::vector<placement::Core> cores;  ///< This machine's.
  std::uint64_t random_seed = 0;       ///< For every random choice of the node.
};

}  // namespace dockherd::agent
