// The texts of events as readers get them, made once for all readers. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

#include "engine_api/herd/node_view.hpp"

namespace dockherd::engine_api {

/// One event as readers get it, and what has to be known of it.
struct EventText {
  /// Reads the time out of the line.
  explicit EventText(std::string told);

  std::string line;                       ///< Without a line end.
  std::optional<std::int64_t> time_nano;  ///< Its "timeNano".
  std::optional<std::int64_t> time;       ///< "timeNano", or else "time", in nanoseconds.
  std::string identity;           ///< Tells events of the same time apart; the same at every host.
  bool is_of_own_volume = false;  ///< It is about one of the herd's records.
};
using SharedEvent = std::shared_ptr<const EventText>;

/// Keeps the texts of the latest events, by what the hosts have sent: each host sends the
/// same events for each of a thousand readers.
class EventCache {
 public:
  /// What readers get for an event that `node` has sent. When `node` has no id, it is an event of
  /// the herd itself, which stays unchanged. Null when it is no event.
  SharedEvent of(const std::string& said, const NodeView& node);
  /// An event that readers get unchanged.
  static SharedEvent of_herd(std::string line);

 private:
  /// By the host's id, then by what it has sent.
  std::unordered_map<std::string, std::unordered_map<std::string, SharedEvent>> known_;
  std::size_t bytes_ = 0;
};

}  // namespace dockherd::engine_api
