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

  RecordTable(Herd& herd, Replicas& replicas);

  bool empty() const { return known_.empty(); }
  /// Null when there is none, or it was removed.
  Version find(const std::string& key) const;
  /// Also a removed one; else an empty record.
  Record last_of(const std::string& key) const;
  /// Those that exist and whose key begins so.
  std::vector<Version> all(const std::string& prefix = "") const;
  /// The keys of versions, also removals, that are not known to have reached a majority.
  std::vector<std::string> in_doubt() const;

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
  Result<void> take_notice(const std::string& body);
  void learn(Record record);
  asio::awaitable<void> tell(std::set<std::string> keys, std::optional<NodeId> peer);
  asio::awaitable<void> keep();
  asio::awaitable<void> tell_later();
  void compare_copies();
  void forget_old();

  Herd& herd_;
  Replicas& replicas_;
  std::map<std::string, Known> known_;
  std::set<std::string> untold_;
  std::map<std::string, TimePoint> met_;  // By hostname.
  std::int64_t meetings_ = 0;
};

}  // namespace dockherd::agent
