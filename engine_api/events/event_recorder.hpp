// The events of this host's daemon and of the herd itself, heard all the time and kept for a while.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <map>
#include <set>
#include <string>

#include "engine_api/events/event_log.hpp"
#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

/// Keeps more events than dockerd does, for readers that were away for a while, and tells
/// them when something is missing. dockerd remembers its last 256 events, which the creation of a
/// hundred containers makes in a second, and none after a restart. One connection to the daemon
/// serves all readers.
class EventRecorder {
 public:
  explicit EventRecorder(ApiContext& context);
  ~EventRecorder();
  EventRecorder(const EventRecorder&) = delete;
  EventRecorder& operator=(const EventRecorder&) = delete;

  void start();

  /// The events of this host's daemon. Use them only when ready(): then the daemon has sent what it
  /// remembers.
  const EventLog& daemon() const { return daemon_; }
  bool ready() const { return ready_; }
  /// What this host has seen of the herd: hosts that come and go, names that are not unique.
  const EventLog& herd() const { return herd_; }
  void note_of_herd(std::string event);
  /// The hostnames of agents that left within the last hour and are not back.
  std::set<std::string> absent() const;
  /// This agent has just been started: hosts that join now were there before it.
  bool finds_the_herd() const;

  /// Returns when there may be something new in a log, or after wake().
  asio::awaitable<void> more();
  void wake() { news_.cancel(); }

 private:
  asio::awaitable<void> follow();
  asio::awaitable<bool> ask_past();
  asio::awaitable<void> listen();
  bool is_kept(const KeptEvent& event) const;
  void take(KeptEvent event);
  void node_changed(std::string_view action, const NodeView& node);

  ApiContext& context_;
  EventLog daemon_;
  EventLog herd_;
  std::map<std::string, TimePoint> absent_;  // Since when.
  asio::steady_timer news_;  // Never expires; cancelled whenever there is something new.
  const TimePoint started_;
  std::int64_t heard_until_ = 0;  // The time of the daemon's last event.
  bool ready_ = false;
};

}  // namespace dockherd::engine_api
