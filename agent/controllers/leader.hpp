// The leader is the agent whose controllers act on the store's records: that of the first host by
// name. It knows nothing that is not in the records. So the next one takes over at once, and two
// leaders at a time do no harm, because only one of them gets a write through.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

/// By then a new agent has met the others, and has heard of their records.
inline constexpr std::chrono::seconds records_known_after{2};

/// Also the controller of the records themselves: it settles versions that are in doubt, completes
/// removals, and replaces replicas whose hosts stay away.
class Leader {
 public:
  Leader(Herd& herd, Store& store, ControlLoop& loop);

  std::string host() const;
  bool is_here() const;

  /// Registers a controller that runs when a record changes or a key is freed, and four times a
  /// second while there are any records. It runs on every agent, and asks is_here() itself.
  ControlLoop::Controller& watch_records(std::string kind, std::function<void()> reconcile);

  /// Whether this agent may act on that version. If not, it writes the record again, to find out
  /// whether there is a later one.
  bool is_sure_of(const Record& record);

 private:
  void repair_records();
  Duration catch_up();
  void rewrite(const Record& record);

  Herd& herd_;
  Store& store_;
  ControlLoop& loop_;
  std::set<std::string> behind_;  // The keys that catch_up() found in its last round.
  TimePoint next_removal_retry_{};
};

}  // namespace dockherd::agent
