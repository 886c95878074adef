// The newest version of every record, as agents announce them to each other. So each agent can list
// jobs without asking another.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "agent/state/herd.hpp"
#include "agent/store/replicas.hpp"

namespace dockherd::agent {

class RecordTable {
 public:
  using Version = std::shared_ptr<const Record>;

  RecordTable(Herd& herd, Replicas& replicas, Tombstones& tombstones, DiskWatcher& disk);

  bool empty() const { return known_.empty(); }
  /// Null when there is none, or it was removed.
  Version find(const std::string& key) const;
  /// Also a removed one; else an empty record.
  Record last_of(const std::string& key) const;
  /// Those that exist and whose key begins so.
  std::vector<Version> all(const std::string& prefix = "") const;
  /// Those that need their hosts: all that exist, and removals that are not void yet.
  std::vector<Version> with_replicas() const;

  /// Takes note of a version, unless a later one is known.
  void learn(Record record);
  /// Stores a version and announces it. Unless it is urgent, a later one may be sent instead.
  void announce(Record record, bool is_urgent);
  /// How often a peer has joined. After that, others may have written versions that this agent does
  /// not know.
  std::int64_t meetings() const { return meetings_; }

  Signal<> changed;

 private:
  struct Known {
    Version record;
    TimePoint heard;
  };

  void met(const NodeId& peer);
  Result<void> take_notice(const NodeId& peer, const std::string& body);
  const Record* newest(const std::string& key) const;
  bool merge(Record record);
  asio::awaitable<void> tell(std::set<std::string> keys, std::optional<NodeId> peer);
  asio::awaitable<void> keep();
  asio::awaitable<void> tell_later();
  void compare_copies();
  void check_unmentioned();

  Herd& herd_;
  Replicas& replicas_;
  Tombstones& tombstones_;
  DiskWatcher& disk_;
  std::map<std::string, Known> known_;
  std::set<std::string> untold_;
  std::map<std::string, TimePoint> met_;  // By hostname.
  std::int64_t meetings_ = 0;
};

}  // namespace dockherd::agent
