#include "engine_api/events/event_recorder.hpp"

#include <algorithm>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/event_time.hpp"
#include "base/limits.hpp"
#include "base/split.hpp"
#include "engine_api/events/event_text.hpp"
#include "engine_api/herd/call_lines.hpp"
#include "engine_api/herd/event_query.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::chrono::seconds ask_again_after{1};
/// How long an agent that starts needs to find the hosts that were there before it.
constexpr std::chrono::seconds finds_the_herd_within{3};
constexpr std::chrono::hours remembers_absent_for{1};
constexpr std::size_t most_absent = 1024;
constexpr std::uint64_t daemon_remembers = 256;  // Events.

}  // namespace

EventRecorder::EventRecorder(ApiContext& context)
    : context_(context),
      daemon_(limits::kept_events, limits::kept_event_bytes),
      herd_(limits::kept_events, limits::kept_event_bytes),
      news_(context.tasks.executor(), asio::steady_timer::time_point::max()),
      started_(context.clock.now()) {
  herd_.begin(context_.wall_nano());
  context_.herd.on_node_change(
      [this](std::string_view action, const NodeView& node) { node_changed(action, node); });
}

EventRecorder::~EventRecorder() {
  context_.herd.on_node_change(nullptr);
}

void EventRecorder::start() {
  context_.tasks.spawn("events kept", follow());
}

asio::awaitable<void> EventRecorder::more() {
  boost::system::error_code woken;
  co_await news_.async_wait(asio::redirect_error(asio::use_awaitable, woken));
  const auto state = co_await asio::this_coro::cancellation_state;
  if (state.cancelled() != asio::cancellation_type::none) {
    throw boost::system::system_error(asio::error::operation_aborted);
  }
}

// --- this host's daemon --------------------------------------------------------------------------

asio::awaitable<void> EventRecorder::follow() {
  for (;;) {
    const bool asked = co_await ask_past();
    if (asked) co_await listen();
    co_await context_.clock.sleep_for(ask_again_after);
  }
}

/// Reads the events that the daemon remembers. If none of them is known here, some were missed: the
/// daemon has been restarted, or more has happened than it remembers. False when the daemon did not
/// answer.
asio::awaitable<bool> EventRecorder::ask_past() {
  const std::int64_t now = context_.wall_nano();
  http::UpstreamCall call(context_.upstreams, context_.settings.daemon);
  http::RequestHead head(
      "GET", "/events?since=" + event_time_text(heard_until_) + "&until=" + event_time_text(now));
  const TimePoint deadline = context_.clock.now() + limits::docker_inspect_timeout;
  auto answered = co_await call.send(std::move(head), "", deadline);
  if (answered) answered = co_await call.read_final_head(deadline);
  if (!answered || call.head().result_int() != 200) co_return false;
  auto whole = co_await call.read_whole(limits::docker_response_bytes, deadline);
  if (!whole) co_return false;
  std::vector<KeptEvent> past;
  for (const std::string_view line : split_at(whole->body, "\n")) {
    if (auto event = kept_event(std::string(line))) past.push_back(std::move(*event));
  }
  if (!ready_) {
    daemon_.begin(past.empty() ? now : past.front().time_nano);
  } else if (std::ranges::none_of(past,
                                  [this](const KeptEvent& event) { return is_kept(event); })) {
    daemon_.push_gap(std::max(heard_until_, daemon_.complete_since()),
                     past.empty() ? now : past.front().time_nano);
  }
  ready_ = true;
  for (KeptEvent& event : past) take(std::move(event));
  wake();
  co_return true;
}

/// Reads new events until the connection breaks off.
asio::awaitable<void> EventRecorder::listen() {
  http::UpstreamCall call(context_.upstreams, context_.settings.daemon);
  http::RequestHead head("GET", "/events?since=" + event_time_text(heard_until_));
  const TimePoint deadline = context_.clock.now() + limits::docker_inspect_timeout;
  auto answered = co_await call.send(std::move(head), "", deadline);
  if (answered) answered = co_await call.read_final_head(deadline);
  if (!answered || call.head().result_int() != 200) co_return;
  CallLines lines(call, limits::docker_event_bytes);
  for (;;) {
    auto line = co_await lines.next();
    if (!line) co_return;
    if (auto event = kept_event(std::move(*line))) take(std::move(*event));
    wake();
  }
}

/// Whether the event is in the log. The daemon sends again what happened at the time of the last
/// one.
bool EventRecorder::is_kept(const KeptEvent& event) const {
  for (std::uint64_t number = daemon_.end(); number > daemon_.first(); --number) {
    if (daemon_.end() - number > daemon_remembers) return false;
    const KeptEvent& known = daemon_.at(number - 1);
    if (known.time_nano == event.time_nano && known.line == event.line) return true;
  }
  return false;
}

void EventRecorder::take(KeptEvent event) {
  if (is_kept(event)) return;
  heard_until_ = event.time_nano;
  daemon_.push(std::move(event));
}

// --- the herd itself -----------------------------------------------------------------------------

void EventRecorder::note_of_herd(std::string event) {
  if (auto kept = kept_event(std::move(event))) herd_.push(std::move(*kept));
  wake();
}

std::set<std::string> EventRecorder::absent() const {
  std::set<std::string> names;
  for (const auto& [name, since] : absent_) {
    if (context_.clock.now() - since < remembers_absent_for) names.insert(name);
  }
  return names;
}

bool EventRecorder::finds_the_herd() const {
  return context_.clock.now() - started_ < finds_the_herd_within;
}

void EventRecorder::node_changed(std::string_view action, const NodeView& node) {
  if (action == "join") {
    absent_.erase(node.name);
    if (finds_the_herd()) return;
  } else {
    // An agent that has restarted may appear under its new id before the old one goes.
    const std::vector<HerdNode> nodes = context_.herd.nodes();
    const bool is_back = std::ranges::any_of(
        nodes, [&node](const HerdNode& other) { return other.view.name == node.name; });
    if (!is_back) absent_[node.name] = context_.clock.now();
    if (absent_.size() > most_absent) absent_.erase(absent_.begin());
  }
  note_of_herd(node_event(action, node, context_.wall_nano()));
}

}  // namespace dockherd::engine_api
