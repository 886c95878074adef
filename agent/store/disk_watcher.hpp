// Finds out whether this host's disk has gone back in time, as after a snapshot is restored.
//
// A disk has an id, and a sequence number that grows as it stores records. Hosts remember those of
// each other. When two meet, each tells the other what it remembers.
#pragma once

#include "agent/store/local_store.hpp"
#include "base/json_structs.hpp"

namespace dockherd::agent {

struct DiskMark {
  std::string id;
  std::int64_t sequence = 0;
  std::string agent;  ///< The id of the agent that reported it, which changes at each start.
};
DOCKHERD_JSON_STRUCT(DiskMark, id, sequence, agent)

struct DiskState {
  DiskMark own;
  std::string generation;                 ///< See DiskWatcher::generation().
  std::map<std::string, DiskMark> peers;  ///< By hostname.
  std::set<std::string> hostnames;        ///< Under which this disk has stored records.
};
DOCKHERD_JSON_STRUCT(DiskState, own, generation, peers, hostnames)

/// Whether a peer has `seen` a state that this disk no longer has. Pure.
bool has_lost_writes(const DiskMark& at_start, const DiskMark& now, const DiskMark& seen);

class DiskWatcher {
 public:
  DiskWatcher(Herd& herd, LocalStore& local);

  asio::awaitable<void> load();
  /// Call this at intervals. It writes nothing while no record changes.
  asio::awaitable<void> save_changes();
  /// This host has stored a version of a record of these hosts.
  void note_write(const std::vector<std::string>& hosts);

  /// Changes when the disk turns out to be outdated. Replicas of another generation do not count.
  const std::string& generation() const { return state_.generation; }
  const std::set<std::string>& hostnames() const { return state_.hostnames; }
  /// Whether that host has told this agent what it remembers, or is one that remembers nothing.
  bool is_checked_by(const std::string& host) const;
  /// The hosts that can store records now: those with an open database or a running daemon.
  std::set<std::string> storing_hosts() const;

 private:
  void tell(const NodeId& peer);
  Result<void> take_notice(const NodeId& peer, const std::string& body);

  Herd& herd_;
  LocalStore& local_;
  DiskState state_;
  DiskMark at_start_, saved_;  // Peers hear only of a mark that is on disk.
  bool is_loaded_ = false, has_changed_ = false;
  std::map<NodeId, std::string> early_notices_;
  std::map<std::string, NodeId> checked_by_;  // By hostname.
  std::set<std::string> to_tell_;
};

}  // namespace dockherd::agent
