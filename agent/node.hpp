// One complete node above the ports: bus, state, store, runtime, controllers and APIs. The program
// gives it real sockets and clocks, the simulation virtual ones.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "agent/state/node_settings.hpp"
#include "agent/state/service_state.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "bus/event_bus.hpp"
#include "engine_api/herd/herd_port.hpp"
#include "herd_api/node_figures.hpp"
#include "http_api/action_api.hpp"

namespace dockherd::engine_api {
class DockerService;
class SwarmPort;
}  // namespace dockherd::engine_api

namespace dockherd::agent {

class Store;
struct NodeAssembly;

/// Owns all parts of a node and wires them to each other.
/// Lifecycle: construct, start(), begin_stop(), co_await stop().
/// execute_action() may be called between start and stop.
class Node final : public http_api::ActionApi, public herd_api::FiguresPort {
 public:
  Node(NodePorts ports, NodeSettings settings);
  ~Node() override;

  /// Joins the herd and begins to follow the daemon; returns at once.
  void start();
  /// Takes no new work from peers: creates are declined, so that they go elsewhere, and all else is
  /// answered with 503. Own actions, and requests of peers that have begun, go on.
  void begin_stop();
  /// Waits for these until `drain_deadline`, then says goodbye to the peers and cancels what is
  /// left. Containers stay running.
  asio::awaitable<void> stop(TimePoint drain_deadline);

  asio::awaitable<http_api::ActionReply> execute_action(std::string request,
                                                        http_api::Caller caller = {}) override;
  /// For the timeline.
  void note_change(const http_api::Caller& caller, const http_api::AuditEntry& entry);
  std::string greeting() const override;
  ServiceState service_state() const;
  bool is_schedulable() const;
  /// For an agent that continues where another has stopped. Call it right after start().
  void stay_cordoned();
  herd_api::NodeFigures figures() const override;
  asio::awaitable<herd_api::IngressFigures> ingress_figures() override;
  /// The herd's certificate for a host name, with its key; empty: it has none.
  std::string certificate_for(const std::string& name) const;

  /// Both live as long as the node.
  engine_api::DockerService& docker_api();
  engine_api::HerdPort& docker_herd();
  /// Before the host shuts down: its health URL fails, and its addresses are withdrawn.
  asio::awaitable<void> turn_visitors_away();
  /// Moves the managed containers away before a stop.
  asio::awaitable<void> drain(TimePoint deadline);
  /// Brings the standbys of this host's volumes up to date before a stop.
  asio::awaitable<void> send_last_rounds(TimePoint deadline);
  bool has_standbys() const;

  /// What this node knows: full container id -> owner, over the whole herd. For tests and metrics.
  std::map<std::string, NodeId> containers() const;
  /// Names that containers of several hosts have, with at most 16 of their ids. For tests.
  std::map<std::string, std::set<std::string>> name_collisions() const;
  const bus::EventBus& event_bus() const;
  /// For tests.
  Store& store();
  engine_api::SwarmPort& swarm();

  /// Makes the admins the owners of that user's objects, on all hosts. Logs a failure.
  void transfer_to_admins(const std::string& user);

 private:
  std::unique_ptr<NodeAssembly> parts_;
  std::size_t actions_running_ = 0;
  TimePoint stop_begun_{};
};

}  // namespace dockherd::agent
