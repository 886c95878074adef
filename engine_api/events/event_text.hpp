// Events as text: a daemon's events in the herd's form, and the herd's own. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engine_api/herd/event_query.hpp"
#include "engine_api/herd/node_view.hpp"

namespace dockherd::engine_api {

/// One line of a daemon's GET /events in the herd's form: Actor.Attributes gain node.name, node.id,
/// node.ip and node.addr, and Classic Swarm's "node" stands beside the Actor. Neither the line nor
/// the result has a line end. The result is empty when the line is no JSON object, which no client
/// could read.
std::string herd_event(std::string_view line, const NodeView& node);

/// An event of the herd itself, of Type "node", in the same form. `action` is "join", "leave" or
/// "lost"; `time_nano` since 1970.
std::string node_event(std::string_view action, const NodeView& node, std::int64_t time_nano);

/// An event of the herd itself, of Type "container": other containers have the container's name,
/// too, or had it until now. `others` lists them, as "h2/web". `action` is "name-collision" or
/// "name-collision-end".
std::string collision_event(std::string_view action, const NodeView& node, std::string_view id,
                            std::string_view name, std::string_view others, std::int64_t time_nano);

/// An event of the herd itself about a service, a secret or a config, as `node` has seen it.
std::string object_event(const ObjectEvent& event, const NodeView& node, std::int64_t time_nano);

/// How a client of API 1.52 or later gets events.
struct EventFormat {
  /// By the client's Accept header: the first stream of JSON that it names, else plain JSON.
  static EventFormat accepted(std::string_view accept);

  /// Without the members status, id and from, and framed for the content type.
  std::string of(std::string_view line) const;

  std::string_view content_type = "application/json";
};

/// The Type of events that only agents and listeners to kept events understand.
inline constexpr std::string_view herd_type = "herd";

/// Says that events between two times were missed.
std::string gap_event(std::int64_t since_nano, std::int64_t until_nano);
/// Says that all past events have been sent. Agents of every release recognize it by its beginning.
std::string mark_event(std::int64_t time_nano);
/// Whether a line is a mark, which no client is to see.
bool is_mark(std::string_view line);

}  // namespace dockherd::engine_api
