// One complete node above the ports: bus, container directory, placement and verbs. The program
// gives it real sockets and clocks, the simulation virtual ones.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "agent/ingress/ingress_relay.hpp"
#include "agent/network/link_port.hpp"
#include "agent/state/node_settings.hpp"
#include "agent/state/service_state.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "bus/event_bus.hpp"
#include "engine_api/containers/host_finder.hpp"
#include "engine_api/containers/owner_inspection.hpp"
#include "engine_api/herd/herd_port.hpp"
#include "herd_api/node_figures.hpp"
#include "http_api/cluster_api.hpp"

namespace dockherd::agent {

class CardWriter;
class MovePort;
class WorkPort;

/// Purpose: owns all parts of a node and wires them to each other.
/// Lifecycle: construct, start() (NodeWiring calls it), begin_stop(), co_await stop().
/// execute_verb() may be called between start and stop. One thread only.
class Node final : public http_api::ClusterApi, public herd_api::FiguresPort {
 public:
  Node(NodePorts ports, NodeSettings settings);
  ~Node() override;

  /// Joins the herd and begins to follow the daemon; returns at once.
  void start();
  /// Takes no new work from peers: creates are declined, so that they go elsewhere, and all else is
  /// answered with 503. Own verbs, and requests of peers that have begun, go on.
  void begin_stop();
  /// Waits for these until `drain_deadline`, then says goodbye to the peers and cancels what is
  /// left. Containers stay running.
  asio::awaitable<void> stop(TimePoint drain_deadline);

  asio::awaitable<http_api::VerbReply> execute_verb(std::string request,
                                                    http_api::Caller caller = {}) override;
  std::string greeting() const override;
  ServiceState service_state() const;
  bool is_in_pool() const;
  /// For an agent that goes on where another has ended. Call it right after start().
  void stay_out_of_pool();
  herd_api::NodeFigures figures() const override;

  /// For the Docker Engine API; lives as long as the node.
  engine_api::HerdPort& docker_herd();
  /// Lets creates by verbs follow all placement rules, also those for which hosts must be asked.
  /// Call it before start().
  void find_hosts_with(engine_api::HostFinder& finder);
  /// Lets verbs inspect other hosts' containers by HTTP, and by the bus only where that fails. Call
  /// it before start().
  void inspect_with(engine_api::OwnerInspection& inspection);
  /// Lets creates get a missing image from other hosts. Call it before start(); without it each
  /// host pulls.
  void copy_images_by(engine_api::ApiContext& context);
  /// Lets containers move, ends moves that were cut off, and begins to look after containers
  /// (agent/controllers/health). `links` may be null.
  void move_by(MovePort& port, LinkPort* links);
  /// Begins to keep jobs and clusters. Needs move_by().
  void work_by(WorkPort& port);
  /// Moves the guests away before a stop. Needs move_by().
  asio::awaitable<void> drain(TimePoint deadline);
  /// Connects networks with those of other hosts. Call it before start(); without it they end here.
  void link_networks_by(LinkPort& port);
  /// Has this host answer for the published ports of all. Call it before start(); without it each
  /// host answers for its own.
  void serve_ports_by(EntryRelay& relay);
  /// `gone` is called with the address of each agent that is lost or has left. Set before start().
  void on_node_gone(std::function<void(const std::string& address)> gone);

  /// The target of a call of Docker's API as the agent at `address` accepts it: an agent of 0.1.0
  /// refuses API versions that the oldest daemon of the herd does not speak.
  std::string target_for(const std::string& address, const std::string& target) const;

  /// What this node knows: full container id -> owner, over the whole herd. For tests and metrics.
  std::map<std::string, NodeId> containers() const;
  /// Names that containers of several hosts have, with at most 16 of their ids. For tests.
  std::map<std::string, std::set<std::string>> name_collisions() const;
  const bus::EventBus& event_bus() const;
  /// Needs work_by(). For tests.
  CardWriter& card_writer();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace dockherd::agent
