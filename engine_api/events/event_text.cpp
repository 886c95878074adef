#include "engine_api/events/event_text.hpp"

#include "base/event_time.hpp"
#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/herd/network_id.hpp"

namespace dockherd::engine_api {

namespace {

void add_attributes(ObjectText& attributes, const NodeView& node) {
  attributes.set("node.addr", quote_json(node.address));
  attributes.set("node.id", quote_json(node.id));
  attributes.set("node.ip", quote_json(node.ip));
  attributes.set("node.name", quote_json(node.name));
}

/// Classic Swarm's "node" in events. Its keys differ from those of "Node" in inspections.
std::string event_node(const NodeView& node) {
  return "{\"Name\":" + quote_json(node.name) + ",\"Id\":" + quote_json(node.id) +
         ",\"Ip\":" + quote_json(node.ip) + ",\"Addr\":" + quote_json(node.address) + "}";
}

std::string end_of_event(std::int64_t time_nano) {
  return ",\"scope\":\"swarm\",\"time\":" + std::to_string(time_nano / nanos_per_second) +
         ",\"timeNano\":" + std::to_string(time_nano);
}

/// An event of the herd itself.
std::string own_event(std::string_view type, std::string_view action, std::string_view id,
                      ObjectText attributes, const NodeView& node, std::int64_t time_nano) {
  add_attributes(attributes, node);
  return "{\"Type\":" + quote_json(type) + ",\"Action\":" + quote_json(action) +
         ",\"Actor\":{\"ID\":" + quote_json(id) + ",\"Attributes\":" + attributes.text() + "}" +
         end_of_event(time_nano) + ",\"node\":" + event_node(node) + "}";
}

std::string herd_line(std::string_view action, const std::string& attributes,
                      std::int64_t time_nano) {
  return "{\"Type\":" + quote_json(herd_type) + ",\"Action\":" + quote_json(action) +
         ",\"Actor\":{\"ID\":\"\",\"Attributes\":{" + attributes + "}}" + end_of_event(time_nano) +
         "}";
}

}  // namespace

std::string herd_event(std::string_view line, const NodeView& node) {
  auto event = ObjectText::parsed(line);
  if (!event) return {};
  auto actor = ObjectText::sliced(event->find("Actor")).value_or(ObjectText());
  auto attributes = ObjectText::sliced(actor.find("Attributes")).value_or(ObjectText());
  const auto network = string_of(attributes.find("name"));
  if (event->find("Type") == "\"network\"" && network) {
    actor.set("ID", quote_json(herd_network_id(*network)));
  }
  add_attributes(attributes, node);
  actor.set("Attributes", attributes.text());
  event->set("Actor", actor.text());
  event->set("node", event_node(node));
  return event->text();
}

std::string node_event(std::string_view action, const NodeView& node, std::int64_t time_nano) {
  ObjectText attributes;
  attributes.set("name", quote_json(node.name));
  return own_event("node", action, node.id, std::move(attributes), node, time_nano);
}

std::string object_event(const ObjectEvent& event, const NodeView& node, std::int64_t time_nano) {
  ObjectText attributes;
  attributes.set("name", quote_json(event.name));
  for (const auto& [key, value] : event.attributes) attributes.set(key, quote_json(value));
  return own_event(event.type, event.action, event.id, std::move(attributes), node, time_nano);
}

std::string collision_event(std::string_view action, const NodeView& node, std::string_view id,
                            std::string_view name, std::string_view others,
                            std::int64_t time_nano) {
  ObjectText attributes;
  attributes.set("name", quote_json(name));
  attributes.set("others", quote_json(others));
  std::string event = own_event("container", action, id, std::move(attributes), node, time_nano);
  // Docker's events of containers have these, too, and some clients read only them.
  const std::string old_members =
      "{\"status\":" + quote_json(action) + ",\"id\":" + quote_json(id) + ",\"from\":\"\",";
  return event.replace(0, 1, old_members);
}

EventFormat EventFormat::accepted(std::string_view accept) {
  EventFormat format;
  std::size_t first = accept.npos;
  for (const std::string_view type :
       {"application/jsonl", "application/x-ndjson", "application/json-seq"}) {
    if (accept.find(type) >= first) continue;
    first = accept.find(type);
    format.content_type = type;
  }
  return format;
}

std::string EventFormat::of(std::string_view line) const {
  const ObjectText event = ObjectText::sliced(line).value_or(ObjectText());
  ObjectText shown;
  for (const std::string_view key : event.keys()) {
    if (key != "status" && key != "id" && key != "from")
      shown.set(key, std::string(event.find(key)));
  }
  // RFC 7464 puts a record separator before each text.
  return (content_type == "application/json-seq" ? "\x1e" : "") + shown.text();
}

std::string gap_event(std::int64_t since_nano, std::int64_t until_nano) {
  return herd_line("gap",
                   "\"since\":" + quote_json(event_time_text(since_nano)) +
                       ",\"until\":" + quote_json(event_time_text(until_nano)),
                   until_nano);
}

std::string mark_event(std::int64_t time_nano) {
  return herd_line("mark", "", time_nano);
}

bool is_mark(std::string_view line) {
  return line.starts_with(R"({"Type":"herd","Action":"mark")");
}

}  // namespace dockherd::engine_api
