// The state that a host's services share: what it knows of the herd, and its clock, bus and tasks.
// They get it by reference. No behaviour of its own beyond short look-ups and the counts of creates
// under way.
#pragma once

#include <cstdint>
#include <map>
#include <random>
#include <string>
#include <utility>

#include "agent/state/container_directory.hpp"
#include "agent/state/container_faults.hpp"
#include "agent/state/former_hosts.hpp"
#include "agent/state/freeze_gate.hpp"
#include "agent/state/herd_events.hpp"
#include "agent/state/name_collisions.hpp"
#include "agent/state/node_settings.hpp"
#include "agent/state/node_table.hpp"
#include "agent/state/placement.hpp"
#include "base/clock.hpp"
#include "base/json_reader.hpp"
#include "base/log.hpp"
#include "base/task_group.hpp"
#include "bus/event_bus.hpp"

namespace dockherd::agent {

/// Counts the creates under way on one host. The daemon's event may put a new container into the
/// directory before the create is answered; that container is not counted twice.
class CreatesUnderWay {
 public:
  void begin() { ++hidden_; }
  void end() { --(shown_ > 0 ? shown_ : hidden_); }
  /// A new container is about to be put into the directory.
  void note_shown() {
    if (hidden_ == 0) return;
    --hidden_;
    ++shown_;
  }
  /// Creates whose container is not in the directory yet.
  std::size_t hidden() const { return hidden_; }
  bool none() const { return hidden_ == 0 && shown_ == 0; }

 private:
  std::size_t hidden_ = 0;
  std::size_t shown_ = 0;
};

/// What this agent has done since its start, on any host of the herd; for metrics.
struct HerdCounters {
  std::uint64_t created = 0;  ///< Containers, by the result that the client got.
  std::uint64_t failed = 0;
  std::uint64_t unknown = 0;
  std::uint64_t rescheduled = 0;
};

/// Owned by Node; outlives every service.
struct Herd {
  Herd(const NodePorts& ports, NodeSettings node_settings, bus::BusSettings bus_settings)
      : settings(std::move(node_settings)),
        endpoint(ports.transport.endpoint()),
        clock(ports.clock),
        users(ports.users),
        log(get_logger("agent")),
        random(settings.random_seed),
        tasks(ports.executor, log),
        bus(ports.executor, ports.clock, ports.transport, ports.discoveries,
            std::move(bus_settings), settings.random_seed ^ 0x9e3779b97f4a7c15ULL,
            get_logger("bus")),
        directory(settings.id) {}

  const NodeId& self() const { return settings.id; }
  NodeStatus& own_status() { return *nodes.find(settings.id); }

  /// See trust::UserBook.
  bool is_admins(const std::string& owner) const {
    return users == nullptr || users->is_admins(owner);
  }

  /// False in the first moments after the start, until the daemon has answered or failed to.
  bool daemon_asked() const {
    const NodeStatus& status = *nodes.find(settings.id);
    return status.daemon_up || !status.daemon_error.empty();
  }

  /// An agent's hostname, or the first digits of its id when its status has not arrived yet.
  std::string hostname_of(const NodeId& node) const {
    const NodeStatus* status = nodes.find(node);
    return status != nullptr ? status->hostname : node.short_hex();
  }

  /// The name of a container of this host, or the first digits of its id.
  std::string name_of(const std::string& container) const {
    const auto names = directory.names_of(self(), container);
    return names.empty() ? container.substr(0, 12) : names.front();
  }

  /// Reports a problem of a container of this host; an empty text resolves it.
  void warn_of(const std::string& container, const std::string& owner, const FaultKind& kind,
               const std::string& text) {
    if (text.empty()) {
      if (const auto known = faults.find(container); known != faults.end())
        known->second.erase(kind.name);
      return;
    }
    if (std::exchange(faults[container][kind.name], {kind, owner, text}).text != text)
      log->warn("container warning name={} kind={} text={}", name_of(container), kind.name,
                loggable(text, 512));
  }

  /// The sum that other hosts get when what they know of this one is right.
  std::string own_sum() { return view_sum(directory.sum(self()), encode_status(own_status())); }

  /// Hosts that take new containers, with the containers that each has or is about to get from us.
  Loads schedulable_loads() const {
    Loads loads = agent::schedulable_loads(nodes, directory);
    for (const auto& [node, creates] : assigned_) {
      if (const auto it = loads.find(node); it != loads.end()) it->second += creates.hidden();
    }
    return loads;
  }

  /// assign(): a create is given to a host. release(): it has ended. In between the host counts as
  /// having one container more, but not twice once that container is in the directory.
  void assign(const NodeId& node) { assigned_[node].begin(); }
  void release(const NodeId& node) {
    const auto it = assigned_.find(node);
    it->second.end();
    if (it->second.none()) assigned_.erase(it);
  }
  /// Puts a container, or its new names, into the directory.
  void put(const NodeId& node, const std::string& id, const std::vector<std::string>& names) {
    directory.put(node, id, names);
    for (const std::string& name : names) {
      nodes.give_name(name);
      events.name_seen.emit(name);
    }
  }

  /// The container is gone from that host; the host itself is still there.
  void remove(const NodeId& node, const std::string& id) {
    former_hosts.note(directory.names_of(node, id), hostname_of(node));
    directory.remove(node, id);
  }

  /// A new container is about to be put into the directory.
  void note_new_container(const NodeId& node) {
    if (const auto it = assigned_.find(node); it != assigned_.end()) it->second.note_shown();
    if (node == self()) creating_here.note_shown();
  }

  NodeSettings settings;
  std::string endpoint;  ///< The bus's, as peers know it.
  Clock& clock;
  const trust::UserBook* users;  ///< Null in a herd without users.
  Logger log;
  std::mt19937_64 random;
  TaskGroup tasks;
  bus::EventBus bus;
  ContainerDirectory directory;
  FormerHosts former_hosts;
  /// Notices from two hosts may reach a third in the wrong order. A collision has to last longer
  /// than such a mix-up.
  NameCollisions name_collisions{std::chrono::milliseconds(500)};
  NodeTable nodes;
  /// Peers that do not answer this host. Their containers get no new clients while there are
  /// others.
  std::set<NodeId> silent_hosts;
  /// The tunnel addresses of hosts whose direct link has broken, so that another host relays.
  std::set<std::string> broken_links;
  std::string settings_sum;  ///< Of the herd-wide settings; empty: this host takes none.
  std::vector<std::string> listed_hosts;  ///< By the cluster file, or by `dockherd host add`.
  HerdEvents events;
  FreezeGate freezes{clock};
  /// Counts the moments after which this host may have missed a build or a pull: when it meets a
  /// peer, and when it is uncordoned.
  std::uint64_t returns = 0;
  CreatesUnderWay creating_here;  ///< By this host's own daemon, for any caller.
  HerdCounters counters;
  ContainerFaults faults;
  TimePoint started{};
  bool may_be_off = false;  ///< The daemon has yet to say whether this host was switched off.
  bool stopping = false;    ///< Takes no more work for peers.

 private:
  std::map<NodeId, CreatesUnderWay> assigned_;  // Creates that this host has sent.
};

}  // namespace dockherd::agent
