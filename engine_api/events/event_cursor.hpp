// How far a reader has got in the events of all hosts. Each event's id says this as text, so that
// the reader can go on from there at any agent. Pure.
//
//   1764016455160625531-9f2c01ab
//   1764016450000000001-9f2c01ab~.1764016455160625531~host2.1764016450000000001
//
// The part before the first '~' belongs to the event and is the same at every agent: its time in
// nanoseconds since 1970, and a hash that tells events of the same time apart. The reader has got
// everything up to that time or, if the event came late, up to the time after "~.". The hosts that
// are named after that were away or late: of each, the reader has only got what happened up to the
// host's own time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace dockherd::engine_api {

struct EventCursor {
  /// At most so many hosts are named. What other hosts send late may be missed.
  static constexpr std::size_t most_behind = 64;

  std::int64_t time_nano = 0;
  std::map<std::string, std::int64_t> behind;  ///< By hostname.

  /// Nothing when it is no id.
  static std::optional<EventCursor> read(std::string_view id);

  /// The time up to which the reader has got this host's events.
  std::int64_t told_of(const std::string& hostname) const;
  /// To be called for each event of that host that the reader gets.
  void note(const std::string& hostname, std::int64_t event_nano);
  /// To be called when the reader has got all that happened on that host up to `until_nano`.
  void caught_up(const std::string& hostname, std::int64_t until_nano);
  /// A host is away: the reader has its events only up to `until_nano`.
  void leave_behind(const std::string& hostname, std::int64_t until_nano);
  /// The id of the event that the reader gets next. `event` is everything that tells it apart from
  /// others of the same time.
  std::string id_of(std::string_view event, std::int64_t event_nano) const;
};

}  // namespace dockherd::engine_api
