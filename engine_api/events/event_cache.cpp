#include "engine_api/events/event_cache.hpp"

#include <limits>
#include <utility>

#include "base/event_time.hpp"
#include "base/object_text.hpp"
#include "base/own_volumes.hpp"
#include "engine_api/events/event_text.hpp"
#include "engine_api/herd/event_query.hpp"

namespace dockherd::engine_api {

namespace {

/// When the cache has more than this, it is emptied.
constexpr std::size_t most_cached_bytes = 8u << 20;

std::optional<std::int64_t> nanos_of(std::optional<std::int64_t> seconds) {
  constexpr auto most = std::numeric_limits<std::int64_t>::max() / nanos_per_second;
  if (!seconds || *seconds > most || *seconds < -most) return std::nullopt;
  return *seconds * nanos_per_second;
}

}  // namespace

EventText::EventText(std::string told) : line(std::move(told)) {
  const auto event = ObjectText::sliced(line);
  if (!event) return;
  time_nano = integer_of(event->find("timeNano"));
  time = time_nano ? time_nano : nanos_of(integer_of(event->find("time")));
  const auto actor = ObjectText::sliced(event->find("Actor")).value_or(ObjectText());
  is_of_own_volume = event->find("Type") == "\"volume\"" &&
                     is_own_volume(string_of(actor.find("ID")).value_or(""));
  for (const std::string_view part :
       {event->find("Type"), event->find("Action"), actor.find("ID")}) {
    identity += "\n";
    identity += part;
  }
}

SharedEvent EventCache::of_herd(std::string line) {
  return std::make_shared<const EventText>(std::move(line));
}

SharedEvent EventCache::of(const std::string& said, const NodeView& node) {
  auto& of_node = known_[node.id];
  if (const auto found = of_node.find(said); found != of_node.end()) return found->second;
  std::string told;
  if (ObjectText::sliced(said)) told = node.id.empty() ? said : herd_event(said, node);
  SharedEvent event = told.empty() ? nullptr : of_herd(std::move(told));
  bytes_ += 2 * said.size() + (event ? event->line.size() : 0);
  of_node.emplace(said, event);
  if (bytes_ > most_cached_bytes) {
    known_.clear();
    bytes_ = 0;
  }
  return event;
}

}  // namespace dockherd::engine_api
