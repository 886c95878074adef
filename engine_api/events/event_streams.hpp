// Reads the events of all hosts for each listener.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine_api/events/event_recorder.hpp"
#include "engine_api/events/event_stream.hpp"
#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

/// Asks an agent for the events that it has kept, not for those of its daemon. An older agent does
/// not know this header and passes the request on to its daemon.
inline constexpr std::string_view kept_header = "X-Dockherd-Events";

/// Keeps a stream open to every host for each listener. Hosts that join are read, too, and
/// the listener gets an event for each host that comes or goes.
/// The tasks of a stream share its state, and end with it.
class EventStreams {
 public:
  using Place = std::list<std::shared_ptr<EventStream>>::iterator;

  EventStreams(ApiContext& context, EventRecorder& recorder);
  ~EventStreams();
  EventStreams(const EventStreams&) = delete;
  EventStreams& operator=(const EventStreams&) = delete;

  /// For EventListener, the owner of the stream: from now on hosts are read for it, until end().
  Place begin(std::shared_ptr<EventStream> stream);
  void end(Place stream);

  /// Whether the time up to which events were asked for has passed.
  bool is_past(const EventStream& stream) const;

  /// Sends the event to the listeners that want it.
  void tell(const ObjectEvent& event);

  ApiContext& context() { return context_; }
  /// The number of listeners, for tests and figures.
  std::size_t size() const { return streams_.size(); }

 private:
  using StreamPtr = std::shared_ptr<EventStream>;
  using SourcePtr = std::shared_ptr<EventSource>;

  // What the hosts say.
  void follow(const StreamPtr& stream, const SourcePtr& source);
  asio::awaitable<void> read_source(StreamPtr stream, SourcePtr source);
  asio::awaitable<void> read_host(StreamPtr stream, SourcePtr source);
  asio::awaitable<bool> ask(StreamPtr stream, SourcePtr source);
  asio::awaitable<void> read_own(StreamPtr stream, SourcePtr source);
  asio::awaitable<void> read_herd(StreamPtr stream);
  asio::awaitable<void> read_log(StreamPtr stream, SourcePtr source, const EventLog& log);
  asio::awaitable<bool> push(StreamPtr stream, SourcePtr source, std::string line);

  // Who is there.
  struct Present {
    std::vector<HerdNode> nodes;
    std::set<std::string> ids;
    std::vector<LostHost> lost;
  };
  asio::awaitable<void> watch_nodes();
  void follow_nodes(const StreamPtr& stream, const Present& present);
  std::optional<std::int64_t> beginning_of(EventStream& stream, const NodeView& node) const;
  void node_came(const StreamPtr& stream, const HerdNode& node);
  void node_went(EventStream& stream, EventSource& source);
  void tell_of_node(EventStream& stream, std::string_view action, const NodeView& node);
  void tell_of_collision(const NameCollision& collision, bool begins);

  ApiContext& context_;
  EventRecorder& recorder_;
  EventCache texts_;
  std::list<StreamPtr> streams_;
  bool watching_ = false;
};

}  // namespace dockherd::engine_api
