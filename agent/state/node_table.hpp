// What this agent knows of every agent of the herd: pool, daemon, versions, and which hosts are
// lost. Pure: updated by docker_watcher (this agent) and peer_watcher (the others).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "engine_api/herd/herd_port.hpp"

namespace dockherd::agent {

class ContainerDirectory;

/// Whether visitors should be sent to a host.
enum class Availability {
  available,
  undecided,  ///< Its agent has just started, so the previous answer holds.
  unavailable,
};

/// What a host says of itself (notice "status") and shows in list-nodes.
struct NodeStatus {
  std::string hostname;
  std::string address;         ///< HTTP, "ADDRESS:PORT": where clients call.
  std::string agents_address;  ///< Where other agents call; empty: as clients do.
  std::string version;         ///< The agent's.
  bool schedulable = true;     ///< Takes new containers.
  bool daemon_up = false;      ///< Its daemon answered last time.
  std::string daemon_error;    ///< Why it did not.
  std::string docker_version;
  std::string docker_api_version;  ///< Of the agent's own calls.
  /// The newest that its agent and its daemon take from clients; empty: that of the agent's calls.
  std::string newest_api_version;
  bool insecure = false;
  bool is_after_0_1 = false;      ///< Its agent is newer than 0.1.0. On the bus: "relays_builds".
  bool knows_exposure = false;    ///< Its agent understands the label dockherd.expose.
  bool runs_services = false;     ///< Its agent knows services.
  bool applies_releases = false;  ///< Its agent knows the releases of projects.
  bool knows_route_auth = false;  ///< Its agent knows the route options `auth` and `redirect-to`.
  bool has_database = false;      ///< It keeps records there, and remembers the disks of its peers.
  bool is_disk_full = false;      ///< Or nearly so. It gets only what can run nowhere else.
  /// Where other hosts send what containers in common networks say to each other; empty: this host
  /// has no dockherd-net.
  std::string link_address;
  bool is_linking = false;   ///< It has just started, and cannot tell its link_address yet.
  std::string host_address;  ///< Where clients reach its published ports; empty: it does not say.
  Availability availability = Availability::available;
  std::vector<std::string> public_addresses;  ///< Empty: its host_address.
  bool has_address_hook = false;              ///< It can run the program of `addressHook`.
  std::string link_key;                       ///< The tunnel's public key, in a herd with a key.
  std::int64_t network_mtu = 0;      ///< What its link leaves for containers; 0: it does not say.
  std::vector<std::string> subnets;  ///< Reached other than by Docker's networks.
  std::int64_t cpus = 0;  ///< What its daemon says of the host; 0 and empty: not known yet.
  std::int64_t memory_bytes = 0;
  std::map<std::string, std::string> labels;  ///< The daemon's.
  engine_api::EngineFacts facts;

  bool operator==(const NodeStatus&) const = default;

  /// The address at which other agents call this host.
  const std::string& called_at() const { return agents_address.empty() ? address : agents_address; }

  /// For list-nodes: "in the pool", "out of the pool" or "daemon down".
  std::string state() const;
};

std::string encode_status(const NodeStatus& status);
Result<NodeStatus> decode_status(const std::string& text);

/// A checksum over what a host has told of itself, 16 hexadecimal digits: over its containers
/// (ContainerDirectory::sum) and the text of its status. Hosts that know the same of it get the
/// same sum.
std::string view_sum(std::uint64_t containers, std::string_view status);

/// A host that has left the herd without a goodbye.
struct LostNode {
  std::string hostname;
  std::string reason;
  TimePoint since;                                       ///< TimePoint::min(): not known.
  std::shared_ptr<const ContainerDirectory> containers;  ///< Those it had; may be null.
  std::set<std::string> given_names = {};                ///< Names that others have got since.
  bool forgotten = false;                                ///< It does not come back, see forget().
};

class NodeTable {
 public:
  /// Inserts or replaces. A hostname that comes back is no longer lost.
  void put(const NodeId& node, NodeStatus status);
  /// The hosts whose agents were last seen without releases, also while they are away.
  const std::set<std::string>& older_hosts() const { return older_hosts_; }
  /// The host is gone; with a reason it is remembered as lost, without one it said goodbye.
  void remove(const NodeId& node, const std::optional<std::string>& lost_because, TimePoint now,
              std::shared_ptr<const ContainerDirectory> containers = nullptr);

  /// Marks a lost host as one that does not come back, so that the names of its containers are
  /// free. False when no lost host has that name, or it was marked before.
  bool forget(const std::string& hostname);
  /// How long a lost host is remembered.
  static constexpr std::chrono::hours lost_for{1};
  /// An existing container has got this name, so the name does not belong to a lost host any more.
  void give_name(const std::string& name);

  const NodeStatus* find(const NodeId& node) const;
  NodeStatus* find(const NodeId& node);
  /// Agents of that hostname; usually one.
  std::vector<NodeId> named(const std::string& hostname) const;
  const std::map<NodeId, NodeStatus>& nodes() const { return nodes_; }

  /// Hosts that were lost within the last hour, oldest first, at most 256. Forgotten ones still
  /// count when it is decided which side of a split acts, and for containers that are to run again.
  enum class Forgotten { left_out, included };
  std::vector<LostNode> lost(TimePoint now, Forgotten forgotten = Forgotten::left_out) const;
  /// lost(), and the hosts of `listed` that are not there, however long ago they were last seen.
  std::vector<LostNode> missing(const std::vector<std::string>& listed, TimePoint now) const;
  /// The first lost host that had a container of this id, name or prefix of an id.
  std::optional<LostNode> lost_with(std::string_view reference, TimePoint now) const;
  /// The same by name only, and not for names that other containers have got since.
  std::optional<LostNode> lost_with_name(const std::string& name, TimePoint now) const;

 private:
  std::map<NodeId, NodeStatus> nodes_;
  std::map<std::string, LostNode> lost_;
  std::set<std::string> older_hosts_;
};

}  // namespace dockherd::agent
