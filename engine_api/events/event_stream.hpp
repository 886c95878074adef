// The state of one listener's stream, shared by the coroutines that read for it: event_streams and
// event_listener.
#pragma once

#include <algorithm>
#include <boost/asio/experimental/channel.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "engine_api/events/event_cursor.hpp"
#include "engine_api/events/event_merge.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/herd/herd_port.hpp"
#include "engine_api/herd/host_answer.hpp"
#include "http/upstream_call.hpp"

namespace dockherd::engine_api {

/// Which events a listener wants.
struct EventOrder {
  EventOrder(EventQuery wanted, trust::Principal asks)
      : query(std::move(wanted)), caller(std::move(asks)) {}

  EventQuery query;
  trust::Principal caller;
  Duration hold{};  ///< How long an event waits for older ones of other hosts.

  /// Reads what each host's agent has kept, not what its daemon remembers; for the herd itself,
  /// what this agent has kept. Then each event has an id, and only the filters of KeptQuery work.
  bool kept = false;
  std::optional<EventCursor> from;  ///< With `kept`: go on there.
  std::size_t past = 0;             ///< With `kept`, without `from`: how many past events to get.
};

/// One host of a stream.
struct EventSource {
  explicit EventSource(const HerdNode& host) : node(host) {}

  HerdNode node;
  std::shared_ptr<http::UpstreamCall> call;  ///< While its stream is open.
  bool active = false;                       ///< A coroutine reads it.
  bool present = true;                       ///< In the herd.
  bool caught_up = false;                    ///< All past events that it has kept have come.
  bool told_all = false;                     ///< All up to the time that the client asked for.
  std::optional<std::int64_t> since;         ///< Where to go on; nothing: as the client asked.
  std::optional<std::int64_t>
      told;  ///< The same for what the listener has got: some events may still be held.
  TimePoint again_at = TimePoint::min();
  std::string failure;

  void begin_at(std::int64_t nano) { since = told = nano; }
  bool holds_nothing() const { return told >= since; }

  void break_off() {
    if (call && call->connected()) call->connection()->close();
  }
};

struct EventStream {
  EventStream(const asio::any_io_executor& executor, EventOrder wanted)
      : order(std::move(wanted)), merge(order.hold), changed(executor, 1) {}

  EventOrder order;
  EventMerge merge;
  asio::experimental::channel<void(boost::system::error_code)> changed;
  std::map<std::string, std::shared_ptr<EventSource>> sources;  ///< By the agent's id.
  /// Where to go on with hosts that left, by hostname: an agent that has restarted has another id.
  std::map<std::string, std::optional<std::int64_t>> go_on_at;
  EventCursor told;      ///< How far the listener has got in kept events, but for absent hosts.
  bool settled = false;  ///< The past events have been put in order.
  TimePoint settles_by{};
  bool opened = false;  ///< A host has begun to answer.
  std::optional<HostAnswer> refusal;
  bool ended = false;

  void wake() { changed.try_send(boost::system::error_code()); }
  bool active() const {
    return std::ranges::any_of(sources, [](const auto& entry) { return entry.second->active; });
  }
  bool caught_up() const {
    return std::ranges::all_of(sources, [](const auto& entry) {
      return entry.second->caught_up || !entry.second->active;
    });
  }
};

}  // namespace dockherd::engine_api
