// The newest version of every record, as agents tell each other. So each agent lists jobs without
// asking.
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
  /// The keys of versions that may or may not count, removals too.
  std::vector<std::string> in_doubt() const;

  /// Takes a version and tells all agents. Unless it is urgent, a later one may be told instead.
  void announce(Record record, bool is_urgent);
  /// How often this agent has met another. After that, others may have written what it does not
  /// know.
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
