// The query of a GET /events, split into what the herd decides and what each daemon decides. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/json_reader.hpp"
#include "engine_api/herd/docker_routes.hpp"
#include "engine_api/herd/node_filters.hpp"
#include "engine_api/herd/node_view.hpp"

namespace dockherd::engine_api {

/// A change of a service, a secret or a config.
struct ObjectEvent {
  std::string type, action;  ///< "service", "update".
  std::string id, name, owner;
  std::map<std::string, std::string> attributes = {};  ///< Besides the name.
};

class EventQuery {
 public:
  /// A member of the query: a hostname. Other hosts' daemons are not heard, but the herd's own
  /// events are told.
  static constexpr const char* only_daemon = "dockherd-daemon";

  /// What this program does not understand goes to the daemons unchanged. Their error says what is
  /// wrong.
  explicit EventQuery(Query query);

  /// Whether events of that host are wanted.
  bool wants_node(const NodeView& node) const;
  /// Whether the herd's own event about that host is wanted.
  bool wants_node_event(std::string_view action, const NodeView& node) const;
  /// Whether the herd's own event about a container, that others have its name, is wanted.
  bool wants_collision_event(std::string_view action, const NodeView& node, std::string_view id,
                             std::string_view name) const;
  bool wants_object_event(const ObjectEvent& event) const;
  /// In nanoseconds since 1970; nothing when the stream has no end.
  std::optional<std::int64_t> until() const { return until_; }
  bool has_since() const { return !query_value(query_, "since").value_or("").empty(); }
  /// The client's filters, as text.
  std::string filters() const { return query_value(query_, "filters").value_or(""); }

  /// The query for a host's daemon; `since_nano` replaces the client's `since`.
  Query for_daemon(const NodeView& node, std::optional<std::int64_t> since_nano) const;

 private:
  Query query_;
  json filters_ = json::object();  ///< Those that are not about hosts.
  NodeFilters nodes_;              ///< Those about hosts.
  std::optional<std::int64_t> until_;
  std::optional<std::string> only_daemon_;
};

}  // namespace dockherd::engine_api
