// The latest events of one source, for readers that come late or read slowly. Pure: no socket, no
// clock.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>

#include "engine_api/herd/docker_routes.hpp"

namespace dockherd::engine_api {

/// One event in Docker's form, and the fields by which it is filtered.
struct KeptEvent {
  std::int64_t time_nano = 0;
  std::string type;   ///< "container".
  std::string owner;  ///< A container's label dockherd.owner. Empty: nobody's.
  std::string line;   ///< Without a line end.
};

/// Nothing when the line is no JSON object.
std::optional<KeptEvent> kept_event(std::string line);

/// Keeps the latest events of one source, within bounds. Events are numbered, so a reader
/// needs nothing but the number of its next one, and no events are gathered for it.
class EventLog {
 public:
  EventLog(std::size_t most_events, std::size_t most_bytes)
      : most_events_(most_events), most_bytes_(most_bytes) {}

  void push(KeptEvent event);
  /// Notes that events between two times were missed.
  void push_gap(std::int64_t since_nano, std::int64_t until_nano);
  /// The log has every event from that time on, until old ones make room for new ones. To be called
  /// before the first event.
  void begin(std::int64_t time_nano) { complete_since_ = time_nano; }

  std::uint64_t first() const { return first_; }  ///< The oldest that is still here.
  std::uint64_t end() const { return first_ + events_.size(); }
  const KeptEvent& at(std::uint64_t number) const { return events_[number - first_]; }
  /// Events before this time may be missing.
  std::int64_t complete_since() const { return complete_since_; }
  /// The time of the latest event; without events, the time given to begin().
  std::int64_t latest() const;

 private:
  std::deque<KeptEvent> events_;
  std::uint64_t first_ = 0;
  std::size_t bytes_ = 0;
  const std::size_t most_events_;
  const std::size_t most_bytes_;
  std::int64_t complete_since_ = 0;
};

/// Which events a reader gets, and from when on. Read from the query of a GET /events between
/// agents.
struct KeptQuery {
  std::set<std::string> types;        ///< Empty: all.
  std::string owner;                  ///< Only this user's; empty: everybody's.
  std::optional<std::int64_t> since;  ///< In nanoseconds since 1970.
  std::size_t past = 0;               ///< Without `since`: how many of the latest.

  static KeptQuery read(const Query& query);
  bool wants(const KeptEvent& event) const;
};

/// Reads a log for one reader: first the past events, then a mark, and then new events. A
/// reader that falls behind by more than the log holds gets an event that tells of the gap.
/// The log outlives it.
class KeptReader {
 public:
  KeptReader(const EventLog& log, KeptQuery query);

  /// The next line; nothing until the log has more. `now_nano` is for the mark.
  std::optional<std::string> next(std::int64_t now_nano);

 private:
  const EventLog& log_;
  const KeptQuery query_;
  std::uint64_t next_ = 0;
  std::uint64_t past_end_;  // The mark comes before it.
  bool marked_ = false;
  std::int64_t last_;                      // The time of the last event that it got.
  std::optional<std::int64_t> gap_since_;  // A gap to report first.
};

}  // namespace dockherd::engine_api
