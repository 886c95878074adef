// What the parts of an agent can subscribe to. DockerWatcher emits the events of this host's
// daemon, and PeerWatcher those of other agents.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "agent/state/name_collisions.hpp"
#include "agent/state/node_table.hpp"
#include "base/signal.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::model {
struct TimelineEvent;
}

namespace dockherd::agent {

struct DepartedPeer {
  NodeId id;
  std::string hostname;
  bool said_goodbye = false;  ///< Otherwise it is lost.
};

struct HerdEvents {
  // This host's daemon.
  Signal<const docker_client::ContainerSummary&> container_listed;  ///< Each time, changed or not.
  Signal<const std::string&> container_updated;  ///< Its limits or its restart policy; by id.
  Signal<const std::string&> container_removed;
  Signal<const docker_client::DockerEvent&> container_event;
  Signal<const std::string&> volume_removed;  ///< By name.
  Signal<> networks_changed;
  Signal<> image_added;
  Signal<const std::string&> image_received;  ///< Pulled or loaded, by anybody; its name or id.
  Signal<> daemon_returned;

  /// This agent has done or found something that belongs in the herd's timeline.
  Signal<const model::TimelineEvent&> happened;

  // Other agents.
  Signal<const NodeId&> peer_joined;
  Signal<const NodeId&> session_renewed;  ///< Messages to that peer may have been lost.
  /// The peer needs all that this agent has to say: after the two above, and when it asks for that.
  Signal<const NodeId&> peer_needs_state;
  Signal<const NodeId&> checksums_due;  ///< It is this peer's turn to compare what it knows.
  Signal<const DepartedPeer&> peer_departed;
  Signal<> silent_hosts_changed;              ///< See Herd::silent_hosts.
  Signal<> peer_link_changed;                 ///< A peer's tunnel address or key.
  Signal<const std::string&> address_unused;  ///< No agent is at this HTTP address any more.
  /// "join", "leave" or "lost", for Docker's event stream.
  Signal<std::string_view, const NodeId&, const NodeStatus&> node_changed;
  /// A user has said that the host will not return. A listener that was waiting for it sets the
  /// flag.
  Signal<const std::string&, bool&> host_forgotten;

  // The directory of all containers.
  Signal<const std::string&> name_seen;
  Signal<const CollisionChange&> name_collision;
  /// The ids of all containers that a failover has replaced. Their host may return with them
  /// running, and they must get no clients until it has stopped them.
  Signal<const std::set<std::string>&> containers_replaced;

  /// The handler of each topic of notices. Other topics come from newer agents, and are ignored.
  using NoticeHandler = std::function<Result<void>(const NodeId& from, const std::string& body)>;
  void on_notice(std::string_view topic, NoticeHandler handler) {
    notice_handlers.emplace(topic, std::move(handler));
  }
  std::map<std::string, NoticeHandler> notice_handlers;
};

}  // namespace dockherd::agent
