#include "engine_api/events/event_listener.hpp"

#include <algorithm>
#include <boost/asio/use_awaitable.hpp>

#include "base/event_time.hpp"
#include "base/with_deadline.hpp"
#include "engine_api/events/event_text.hpp"

namespace dockherd::engine_api {

namespace {

/// How long all hosts have to send their past events, so that these can be put in order.
constexpr std::chrono::seconds longest_settling{1};

std::shared_ptr<EventStream> stream_of(const ApiContext& context, EventOrder order) {
  const Duration hold = order.hold;
  if (order.kept) order.hold = longest_settling;
  auto stream = std::make_shared<EventStream>(context.tasks.executor(), std::move(order));
  stream->order.hold = hold;
  stream->settled = !stream->order.kept;
  stream->settles_by = context.clock.now() + longest_settling;
  if (stream->order.from) stream->told = *stream->order.from;
  return stream;
}

/// A millisecond's work or less.
constexpr std::size_t taken_at_once = 64;

}  // namespace

EventListener::EventListener(EventStreams& streams, EventOrder order)
    : streams_(streams),
      context_(streams.context()),
      stream_(stream_of(context_, std::move(order))),
      place_(streams.begin(stream_)) {}

EventListener::~EventListener() {
  streams_.end(place_);
}

std::function<void()> EventListener::ender() const {
  return [ending = std::weak_ptr<EventStream>(stream_)] {
    const auto stream = ending.lock();
    if (!stream) return;
    stream->ended = true;
    stream->wake();
  };
}

asio::awaitable<void> EventListener::wait(TimePoint deadline) {
  if (deadline == TimePoint::max()) {
    // An idle stream has no timer.
    co_await stream_->changed.async_receive(asio::use_awaitable);
    co_return;
  }
  co_await with_deadline(context_.clock, stream_->changed.async_receive(asio::use_awaitable),
                         deadline);
}

std::vector<std::pair<std::string, std::string>> EventListener::failures() const {
  std::vector<std::pair<std::string, std::string>> failures;
  for (const auto& [id, source] : stream_->sources) {
    if (!source->failure.empty()) failures.emplace_back(source->node.view.name, source->failure);
  }
  return failures;
}

/// Once the past events of all hosts have come, new events need to wait only for a short time.
void EventListener::settle() {
  if (!stream_->caught_up() && context_.clock.now() < stream_->settles_by) return;
  stream_->settled = true;
  stream_->merge.hold_for(stream_->order.hold);
}

std::vector<HerdEvent> EventListener::take() {
  std::vector<HerdEvent> events;
  const bool begins = !stream_->settled;
  if (begins) settle();
  const bool only_latest = begins && !stream_->order.from;
  if (only_latest && !stream_->settled) return events;
  for (MergedEvent& event : stream_->merge.pop_ready(context_.clock.now())) {
    due_.push_back(std::move(event));
  }
  if (only_latest) leave_out_all_but(stream_->order.past);
  for (; !due_.empty() && events.size() < taken_at_once; due_.pop_front()) {
    const MergedEvent& event = due_.front();
    const std::string hostname = note(event);
    if (is_mark(event.event->line)) continue;
    std::string id = stream_->order.kept ? id_of(hostname, event) : std::string();
    events.push_back({event.event->line, std::move(id)});
  }
  return events;
}

void EventListener::leave_out_all_but(std::size_t latest) {
  auto more = static_cast<std::size_t>(std::ranges::count_if(
      due_, [](const MergedEvent& event) { return !is_mark(event.event->line); }));
  for (; more > latest; due_.pop_front()) {
    note(due_.front());
    if (!is_mark(due_.front().event->line)) --more;
  }
}

/// Notes that the listener gets the event. Returns the host's name; empty: an event of the herd
/// itself.
std::string EventListener::note(const MergedEvent& event) {
  const auto found = stream_->sources.find(event.host);
  EventSource* const source = found == stream_->sources.end() ? nullptr : found->second.get();
  std::string hostname = source == nullptr ? "" : source->node.view.name;
  const bool is_end = is_mark(event.event->line);
  if (source != nullptr && !is_end) source->told = moment_after(event.time_nano);
  if (!stream_->order.kept) return hostname;
  if (is_end) {
    stream_->told.caught_up(hostname, event.time_nano);
  } else {
    stream_->told.note(hostname, event.time_nano);
  }
  return hostname;
}

/// The event's id. It says where to go on with hosts that are away or still send past events.
std::string EventListener::id_of(const std::string& hostname, const MergedEvent& event) const {
  const std::string identity =
      hostname + "\n" + std::to_string(event.time_nano) + event.event->identity;
  const auto& sources = stream_->sources;
  const auto is_back = [&sources](const EventSource& gone) {
    return std::ranges::any_of(sources, [&gone](const auto& entry) {
      return entry.second->present && entry.second->node.view.name == gone.node.view.name;
    });
  };
  const auto is_away = [&is_back](const auto& entry) {
    const EventSource& source = *entry.second;
    if (source.caught_up || !source.told) return false;
    // An agent that has restarted sends the rest under its new id.
    return source.present || !source.holds_nothing() || !is_back(source);
  };
  if (stream_->go_on_at.empty() && std::ranges::none_of(sources, is_away)) {
    return stream_->told.id_of(identity, event.time_nano);
  }
  EventCursor told = stream_->told;
  for (const auto& [name, since] : stream_->go_on_at) {
    if (since) told.leave_behind(name, *since - 1);
  }
  for (const auto& entry : sources) {
    if (is_away(entry)) told.leave_behind(entry.second->node.view.name, *entry.second->told - 1);
  }
  return told.id_of(identity, event.time_nano);
}

TimePoint EventListener::next_due() const {
  if (!due_.empty()) return context_.clock.now();
  if (!stream_->settled) return stream_->settles_by;
  TimePoint end = stream_->merge.next_due().value_or(TimePoint::max());
  const auto until = stream_->order.query.until();
  if (until && !streams_.is_past(*stream_)) {
    const auto left = std::chrono::nanoseconds(*until - context_.wall_nano());
    // Look again in an hour when the end is years away: a TimePoint cannot be as far away as a
    // date.
    end = std::min<TimePoint>(end, context_.clock.now() + std::min<std::chrono::nanoseconds>(
                                                              left, std::chrono::hours(1)));
  }
  return end;
}

bool EventListener::over() const {
  if (!stream_->order.query.until() || stream_->active()) return false;
  return streams_.is_past(*stream_) || std::ranges::all_of(stream_->sources, [](const auto& entry) {
           return entry.second->told_all;
         });
}

}  // namespace dockherd::engine_api
