// A listener to the events of all hosts, which come in one order.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine_api/events/event_streams.hpp"

namespace dockherd::engine_api {

/// How long an event waits for older ones of other hosts.
inline constexpr std::chrono::milliseconds event_hold{50};

struct HerdEvent {
  std::string line;  ///< Without a line end.
  std::string id;    ///< Where to go on after it (EventCursor); empty unless EventOrder::kept.
};

/// One reader's stream of events, open from construction to destruction. When the reader
/// does not take() events, the hosts have to wait: no events are gathered for it.
class EventListener {
 public:
  EventListener(EventStreams& streams, EventOrder order);
  ~EventListener();
  EventListener(const EventListener&) = delete;
  EventListener& operator=(const EventListener&) = delete;

  /// Returns when the functions below may have something new, or at `deadline`.
  asio::awaitable<void> wait(TimePoint deadline);
  /// A function that makes ended() true and wait() return. It may also be called when the stream is
  /// gone.
  std::function<void()> ender() const;
  bool ended() const { return stream_->ended; }

  /// A host has begun to answer.
  bool opened() const { return stream_->opened; }
  /// A host is being asked, or is sending events.
  bool active() const { return stream_->active(); }
  /// The answer of a host that finds an error in the request.
  const std::optional<HostAnswer>& refusal() const { return stream_->refusal; }
  /// The hosts that send no events, and why.
  std::vector<std::pair<std::string, std::string>> failures() const;

  /// The events that are due, oldest first. Only the first of them when there are many: then
  /// next_due() says that there are more.
  std::vector<HerdEvent> take();
  /// Events that have come and were not taken.
  std::size_t held() const { return stream_->merge.held() + due_.size(); }
  /// When to call take() again even if no host sends more.
  TimePoint next_due() const;
  /// No more events can come: all have been sent up to the time that was asked for.
  bool over() const;

 private:
  void settle();
  void leave_out_all_but(std::size_t latest);
  std::string note(const MergedEvent& event);
  std::string id_of(const std::string& hostname, const MergedEvent& event) const;

  EventStreams& streams_;
  ApiContext& context_;
  std::shared_ptr<EventStream> stream_;
  EventStreams::Place place_;
  std::deque<MergedEvent> due_;
};

}  // namespace dockherd::engine_api
