#include "engine_api/events/event_streams.hpp"

#include <algorithm>
#include <set>

#include "base/event_time.hpp"
#include "base/limits.hpp"
#include "base/object_text.hpp"
#include "base/text.hpp"
#include "docker_client/docker_codec.hpp"
#include "engine_api/events/event_text.hpp"
#include "engine_api/herd/call_lines.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/volumes/merge_volumes.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::chrono::milliseconds look_for_nodes{200};
constexpr std::chrono::seconds try_again_after{1};
constexpr std::size_t most_remembered = 1024;  // Hosts that left.
/// Events that are read for one listener before others have their turn: there may be thousands of
/// past events, and a thousand readers may come at once.
constexpr std::size_t events_at_once = 64;
/// Streams that are checked in one turn.
constexpr std::size_t streams_at_once = 64;
/// When a client reads slowly, the streams of its hosts wait. They look this often whether it goes
/// on.
constexpr std::chrono::milliseconds look_for_room{50};

bool was_lost(const std::vector<LostHost>& lost, const std::string& hostname) {
  return std::ranges::any_of(lost,
                             [&hostname](const LostHost& host) { return host.name == hostname; });
}

/// "h2/web, h3/web", with "…" at the end where there are more.
std::string others_than(const std::string& id, const NameCollision& collision) {
  std::vector<std::string> others;
  for (const NameCollision::Container& each : collision.containers) {
    if (each.id != id) others.push_back(each.node.name + "/" + collision.name);
  }
  if (collision.more) others.emplace_back("…");
  return join(others);
}

}  // namespace

EventStreams::EventStreams(ApiContext& context, EventRecorder& recorder)
    : context_(context), recorder_(recorder) {
  context_.herd.on_name_collision([this](const NameCollision& collision, bool begins) {
    tell_of_collision(collision, begins);
  });
}

EventStreams::~EventStreams() {
  context_.herd.on_name_collision(nullptr);
}

EventStreams::Place EventStreams::begin(StreamPtr stream) {
  const Place place = streams_.insert(streams_.end(), stream);
  const auto& from = stream->order.from;
  for (const HerdNode& node : context_.herd.nodes()) {
    if (!stream->order.query.wants_node(node.view)) continue;
    const auto source = std::make_shared<EventSource>(node);
    if (from) source->begin_at(moment_after(from->told_of(node.view.name)));
    stream->sources.emplace(node.view.id, source);
    stream->merge.open(node.view.id);
  }
  if (from) {
    for (const std::string& name : recorder_.absent()) {
      stream->go_on_at[name] = moment_after(from->told_of(name));
    }
  }
  for (auto& [id, source] : stream->sources) follow(stream, source);
  if (stream->order.kept) context_.tasks.spawn("events herd", read_herd(stream));
  if (!watching_) {
    watching_ = true;
    context_.tasks.spawn("events nodes", watch_nodes());
  }
  return place;
}

void EventStreams::end(Place place) {
  EventStream& stream = **place;
  stream.ended = true;
  for (auto& [id, source] : stream.sources) source->break_off();
  if (stream.order.kept) recorder_.wake();
  streams_.erase(place);
}

bool EventStreams::is_past(const EventStream& stream) const {
  const auto until = stream.order.query.until();
  return until && *until <= context_.wall_nano();
}

// --- what the hosts say --------------------------------------------------------------------------

void EventStreams::follow(const StreamPtr& stream, const SourcePtr& source) {
  source->active = true;
  source->failure.clear();
  context_.tasks.spawn("events source", read_source(stream, source));
}

asio::awaitable<void> EventStreams::read_source(StreamPtr stream, SourcePtr source) {
  try {
    if (stream->order.kept && source->node.self) {
      co_await read_own(stream, source);
    } else {
      co_await read_host(stream, source);
    }
  } catch (...) {
    source->active = false;  // Stopping.
    stream->wake();
    throw;
  }
  source->call.reset();
  source->active = false;
  source->caught_up = false;
  if (!source->since && !stream->order.query.has_since()) source->begin_at(context_.wall_nano());
  source->again_at = context_.clock.now() + try_again_after;
  stream->merge.close(source->node.view.id);
  stream->wake();
}

asio::awaitable<void> EventStreams::read_host(StreamPtr stream, SourcePtr source) {
  co_await context_.turns.next();
  if (stream->ended) co_return;
  const auto call =
      std::make_shared<http::UpstreamCall>(context_.upstreams, upstream_of(context_, source->node));
  source->call = call;
  const bool told = co_await ask(stream, source);
  if (!told) co_return;
  stream->opened = true;
  // If the stream breaks off before the first event, it goes on from here.
  if (!source->since && !stream->order.query.has_since()) source->begin_at(context_.wall_nano());
  stream->wake();
  CallLines lines(*call, limits::docker_event_bytes);
  for (std::size_t read = 1; !stream->ended; ++read) {
    if (read % events_at_once == 0) co_await context_.turns.next();
    auto line = co_await lines.next();
    if (!line) break;
    const bool taken = co_await push(stream, source, std::move(*line));
    if (!taken) co_return;
  }
  source->told_all = stream->order.query.until() && call->complete();
}

/// Sends the request to a host. False when the host sends no events, or nobody listens any more.
asio::awaitable<bool> EventStreams::ask(StreamPtr stream, SourcePtr source) {
  http::UpstreamCall& call = *source->call;
  const TimePoint deadline = context_.task_deadline();
  const Query query = stream->order.query.for_daemon(source->node.view, source->since);
  http::RequestHead head("GET", "/events?" + format_query(query));
  add_node_header(source->node, stream->order.caller, head.headers);
  if (stream->order.kept) head.headers.emplace_back(std::string(kept_header), "kept");
  auto begun = co_await call.send(std::move(head), "", deadline);
  if (begun && !stream->ended) begun = co_await call.read_final_head(deadline);
  if (stream->ended) co_return false;
  if (!begun) {
    source->failure = begun.error().message;
    co_return false;
  }
  const int status = static_cast<int>(call.head().result_int());
  if (status == 200) co_return true;
  auto answer = co_await call.read_whole(limits::json_bytes, deadline);
  const std::string body = answer ? std::move(answer->body) : std::string();
  source->failure = docker_client::error_message(body);
  // When one daemon finds an error in the request, all do; dockerd may use 500 for that, too.
  // Agents answer with 502 and above when they cannot ask their daemon.
  if (status >= 400 && status <= 500) {
    stream->refusal = HostAnswer{source->node.view.name, status, body};
  }
  co_return false;
}

/// Reads the events that this host has kept of its daemon.
asio::awaitable<void> EventStreams::read_own(StreamPtr stream, SourcePtr source) {
  while (!recorder_.ready() && !stream->ended) co_await recorder_.more();
  stream->opened = true;
  if (!source->since) source->begin_at(context_.wall_nano());
  co_await read_log(stream, source, recorder_.daemon());
}

/// Reads what this agent has seen of the herd. The herd is no host: no event waits for it to send
/// more.
asio::awaitable<void> EventStreams::read_herd(StreamPtr stream) {
  const auto source = std::make_shared<EventSource>(HerdNode());
  if (stream->order.from) source->begin_at(moment_after(stream->order.from->time_nano));
  co_await read_log(stream, source, recorder_.herd());
}

asio::awaitable<void> EventStreams::read_log(StreamPtr stream, SourcePtr source,
                                             const EventLog& log) {
  const std::optional<std::int64_t> since =
      stream->order.from ? source->since : std::optional<std::int64_t>();
  KeptReader reader(log, KeptQuery::read(stream->order.query.for_daemon(source->node.view, since)));
  // The first events need no turn of their own.
  std::size_t read = 1;
  while (!stream->ended) {
    if (read++ % events_at_once == 0) co_await context_.turns.next();
    auto line = reader.next(context_.wall_nano());
    if (line) {
      co_await push(stream, source, std::move(*line));
    } else {
      co_await recorder_.more();
      read = 1;
    }
  }
}

/// Adds an event, and waits until there is room for it. False when the stream has ended meanwhile.
asio::awaitable<bool> EventStreams::push(StreamPtr stream, SourcePtr source, std::string line) {
  const NodeView& node = source->node.view;
  const bool mark = is_mark(line);
  const SharedEvent event = mark ? EventCache::of_herd(std::move(line)) : texts_.of(line, node);
  if (!event) co_return true;
  const bool is_shown =
      !event->is_of_own_volume || asks_for_own_volumes(stream->order.query.filters());
  while (is_shown && !stream->ended) {
    const bool taken = stream->merge.push(node.id, event, context_.clock.now());
    stream->wake();
    if (taken) break;
    co_await context_.clock.sleep_for(look_for_room);
  }
  if (mark) {
    source->caught_up = true;
  } else if (event->time_nano) {
    source->since = moment_after(*event->time_nano);
  }
  co_return !stream->ended;
}

// --- who is there --------------------------------------------------------------------------------

/// One task for all streams, so that idle ones cost nothing while the herd stays as it is.
asio::awaitable<void> EventStreams::watch_nodes() {
  while (!streams_.empty()) {
    co_await context_.clock.sleep_for(look_for_nodes);
    Present present;
    present.nodes = context_.herd.nodes();
    for (const HerdNode& node : present.nodes) present.ids.insert(node.view.id);
    present.lost = context_.herd.lost_hosts();
    const std::vector<StreamPtr> streams(streams_.begin(), streams_.end());
    for (std::size_t i = 0; i < streams.size(); ++i) {
      if (i % streams_at_once == streams_at_once - 1) co_await context_.turns.next();
      follow_nodes(streams[i], present);
    }
  }
  watching_ = false;
}

void EventStreams::follow_nodes(const StreamPtr& stream, const Present& present) {
  if (stream->ended) return;
  // This also applies after `until`, because a lost host never ends its stream.
  for (auto& [id, source] : stream->sources) {
    if (source->present && !present.ids.contains(id)) node_went(*stream, *source);
  }
  if (is_past(*stream)) return;
  for (const HerdNode& node : present.nodes) {
    if (!stream->order.query.wants_node(node.view)) continue;
    const auto known = stream->sources.find(node.view.id);
    if (known == stream->sources.end() || !known->second->present) {
      node_came(stream, node);
      continue;
    }
    EventSource& source = *known->second;
    if (source.active || source.told_all || context_.clock.now() < source.again_at) continue;
    source.node = node;
    follow(stream, known->second);
    stream->merge.open(node.view.id);
  }
  // A host that has left does not come back under its id. Nor does a lost one, once the herd has
  // forgotten it.
  std::erase_if(stream->sources, [&lost = present.lost](const auto& entry) {
    const EventSource& source = *entry.second;
    return !source.present && !source.active && source.holds_nothing() &&
           !was_lost(lost, source.node.view.name);
  });
  if (!stream->order.kept || stream->go_on_at.empty()) return;
  const std::set<std::string> absent = recorder_.absent();
  std::erase_if(stream->go_on_at,
                [&absent](const auto& entry) { return !absent.contains(entry.first); });
}

/// From when on to read the events of a host that has come: from where it was last read, or from
/// now. An agent that has restarted may appear under its new id before the old one goes. And when
/// this agent has just been started, the host may have been there before it.
std::optional<std::int64_t> EventStreams::beginning_of(EventStream& stream,
                                                       const NodeView& node) const {
  const auto went = stream.go_on_at.extract(node.name);
  if (!went.empty()) return went.mapped();
  const bool was_away = stream.told.behind.contains(node.name);
  if (stream.order.from && (was_away || recorder_.finds_the_herd())) {
    return moment_after(stream.told.told_of(node.name));
  }
  for (const auto& [id, source] : stream.sources) {
    if (source && id != node.id && source->node.view.name == node.name) return source->since;
  }
  // It may have come right after the last look.
  return context_.wall_nano() - std::chrono::nanoseconds(look_for_nodes).count();
}

void EventStreams::node_came(const StreamPtr& stream, const HerdNode& node) {
  const auto beginning = beginning_of(*stream, node.view);
  auto& source = stream->sources[node.view.id];
  const bool reading = source && source->active;  // The old task has not ended yet.
  if (!source) {
    source = std::make_shared<EventSource>(node);
    if (beginning) source->begin_at(*beginning);
  }
  source->present = true;
  tell_of_node(*stream, "join", node.view);
  if (reading) return;
  source->node = node;
  follow(stream, source);
  stream->merge.open(node.view.id);
}

void EventStreams::node_went(EventStream& stream, EventSource& source) {
  source.present = false;
  source.break_off();
  const std::string& name = source.node.view.name;
  const bool is_back = std::ranges::any_of(stream.sources, [&name](const auto& entry) {
    return entry.second->present && entry.second->node.view.name == name;
  });
  if (!is_back) stream.go_on_at[name] = source.since;
  if (stream.go_on_at.size() > most_remembered) stream.go_on_at.erase(stream.go_on_at.begin());
  const bool lost = was_lost(context_.herd.lost_hosts(), source.node.view.name);
  tell_of_node(stream, lost ? "lost" : "leave", source.node.view);
}

/// Not for listeners to kept events: read_herd() gives them these.
void EventStreams::tell_of_node(EventStream& stream, std::string_view action,
                                const NodeView& node) {
  if (stream.order.kept || is_past(stream)) return;
  if (!stream.order.query.wants_node_event(action, node)) return;
  // The empty name stands for the herd, which is no open host: no event waits for it. When there is
  // no room for the event it is dropped: the client reads too slowly.
  SharedEvent event = EventCache::of_herd(node_event(action, node, context_.wall_nano()));
  stream.merge.push("", std::move(event), context_.clock.now());
  stream.wake();
}

void EventStreams::tell(const ObjectEvent& event) {
  if (streams_.empty()) return;
  const SharedEvent told =
      EventCache::of_herd(object_event(event, context_.herd.self().view, context_.wall_nano()));
  for (const auto& stream : streams_) {
    const EventOrder& order = stream->order;
    if (order.kept || stream->ended || is_past(*stream) || !order.query.wants_object_event(event))
      continue;
    stream->merge.push("", told, context_.clock.now());
    stream->wake();
  }
}

/// Sends one event for each container, so that filters by container and host work.
void EventStreams::tell_of_collision(const NameCollision& collision, bool begins) {
  const std::string_view action = begins ? "name-collision" : "name-collision-end";
  for (const auto& [node, id] : collision.containers) {
    const std::string event = collision_event(action, node, id, collision.name,
                                              others_than(id, collision), context_.wall_nano());
    recorder_.note_of_herd(event);
    const SharedEvent told = EventCache::of_herd(event);
    for (const auto& stream : streams_) {
      const EventOrder& order = stream->order;
      if (order.kept || stream->ended || is_past(*stream)) continue;
      if (!order.query.wants_collision_event(action, node, id, collision.name)) continue;
      stream->merge.push("", told, context_.clock.now());
      stream->wake();
    }
  }
}

}  // namespace dockherd::engine_api
