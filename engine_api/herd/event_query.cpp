#include "engine_api/herd/event_query.hpp"

#include <algorithm>

#include "base/event_time.hpp"
#include "engine_api/herd/list_query.hpp"
#include "trust/users.hpp"

namespace dockherd::engine_api {

namespace {

/// Whether a filter allows the value: it has the value, or is not set.
bool allows(const json& filters, const char* key, std::string_view value) {
  const auto found = filters.find(key);
  return found == filters.end() || found->contains(std::string(value));
}

}  // namespace

EventQuery::EventQuery(Query query) : query_(std::move(query)) {
  until_ = read_event_time(query_value(query_, "until").value_or(""));
  only_daemon_ = query_value(query_, only_daemon);
  auto filters = read_filters(query_value(query_, "filters").value_or(""));
  if (!filters) return;
  // Take any text before a slash for a host's name: no container's name has a slash, and a host of
  // that name may join later.
  nodes_ = NodeFilters(*filters, "container", "", [](const std::string&) { return true; });
  filters_ = std::move(*filters);
}

bool EventQuery::wants_node(const NodeView& node) const {
  return nodes_.wants(node) && (!only_daemon_ || *only_daemon_ == node.name);
}

bool EventQuery::wants_node_event(std::string_view action, const NodeView& node) const {
  if (!nodes_.wants(node) || nodes_.has_names()) return false;
  // Any other filter asks for something that a host does not have: a container, an image, a label.
  for (const auto& [key, values] : filters_.items()) {
    if (key != "type" && key != "event" && key != "scope") return false;
  }
  return allows(filters_, "type", "node") && allows(filters_, "event", action) &&
         allows(filters_, "scope", "swarm");
}

bool EventQuery::wants_collision_event(std::string_view action, const NodeView& node,
                                       std::string_view id, std::string_view name) const {
  if (!wants_node(node)) return false;
  json filters = filters_;
  nodes_.add_names(filters, node);
  // Any other filter is about what only the container's daemon knows: its image, its labels.
  for (const auto& [key, values] : filters.items()) {
    if (key != "type" && key != "event" && key != "scope" && key != "container") return false;
  }
  const auto wanted = filters.find("container");
  const auto begins_it = [&](const auto& value) {
    return id.starts_with(value.key()) || name.starts_with(value.key());
  };
  if (wanted != filters.end()) {
    const auto values = wanted->items();
    if (std::ranges::none_of(values, begins_it)) return false;
  }
  return allows(filters, "type", "container") && allows(filters, "event", action) &&
         allows(filters, "scope", "swarm");
}

bool EventQuery::wants_object_event(const ObjectEvent& event) const {
  if (!nodes_.empty()) return false;
  for (const auto& [key, values] : filters_.items()) {
    const auto wanted = values.items();
    const auto names_it = [&event](const auto& value) {
      return event.id.starts_with(value.key()) || event.name.starts_with(value.key());
    };
    // An operator's query has this filter.
    const bool is_owners = key == "label" && values.size() == 1 &&
                           values.contains(std::string(trust::owner_label) + "=" + event.owner);
    const bool fits = key == event.type
                          ? std::ranges::any_of(wanted, names_it)
                          : is_owners || key == "type" || key == "event" || key == "scope";
    if (!fits) return false;
  }
  return allows(filters_, "type", event.type) && allows(filters_, "event", event.action) &&
         allows(filters_, "scope", "swarm");
}

Query EventQuery::for_daemon(const NodeView& node, std::optional<std::int64_t> since_nano) const {
  Query query;
  for (const auto& field : query_) {
    if (field.first != "since" || !since_nano) query.push_back(field);
    if (field.first != "filters" || nodes_.empty()) continue;
    json own = filters_;
    nodes_.add_names(own, node);
    query.back().second = own.empty() ? "" : dump_json(own);
  }
  if (since_nano) query.emplace_back("since", event_time_text(*since_nano));
  return query;
}

}  // namespace dockherd::engine_api
