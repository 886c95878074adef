#include "herd_api/feed_query.hpp"

#include <algorithm>
#include <vector>

#include "base/event_time.hpp"
#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "base/text.hpp"
#include "engine_api/herd/event_query.hpp"

namespace dockherd::herd_api {

using engine_api::EventCursor;

namespace {

const std::vector<std::string_view> known_types{"container", "node",   "image",
                                                "network",   "volume", "daemon"};

/// Where the stream begins: at an event's id, or at a time.
Result<EventCursor> read_beginning(std::string_view name, const std::string& text) {
  if (auto cursor = EventCursor::read(text)) return *std::move(cursor);
  const auto time = read_event_time(text);
  if (!time) {
    return bad_field(name, std::string(name) +
                               " must be the id of an event, or seconds since 1970, not \"" +
                               shortened(text, 100) + "\"");
  }
  EventCursor cursor;
  cursor.time_nano = std::max<std::int64_t>(*time - 1, 0);
  return cursor;
}

/// "container,node" as a list in JSON.
Result<std::string> read_types(std::string_view text) {
  std::vector<std::string> types;
  while (!text.empty()) {
    const std::string_view type = text.substr(0, text.find(','));
    text.remove_prefix(std::min(text.size(), type.size() + 1));
    if (!std::ranges::contains(known_types, type)) {
      return bad_field("types", "types has \"" + shortened(type, 100) + "\"; each must be " +
                                    suggest(type, known_types));
    }
    types.emplace_back(type);
  }
  return types.empty() ? std::string() : strings_text(types);
}

}  // namespace

std::string FeedQuery::as_docker_query(std::size_t past) const {
  engine_api::Query query;
  if (!types.empty()) query.emplace_back("filters", "{\"type\":" + types + "}");
  if (!from) query.emplace_back("past", std::to_string(past));
  return engine_api::format_query(query);
}

Result<FeedQuery> read_feed_query(const engine_api::Query& query, std::string_view last_event_id,
                                  std::string_view accept) {
  static const std::vector<std::string_view> feed_fields{"since", "types"};
  FeedQuery feed;
  if (accept.find("text/event-stream") != accept.npos) feed.form = FeedForm::server_sent;
  std::string since;
  for (const auto& [name, value] : query) {
    if (name == "types") {
      auto types = read_types(value);
      if (!types) return types.error();
      feed.types = *std::move(types);
    } else if (name == "since") {
      since = value;
    } else {
      return bad_field(name, "unknown field \"" + shortened(name, 100) + "\"; it must be " +
                                 suggest(name, feed_fields));
    }
  }
  const std::string_view named = last_event_id.empty() ? "since" : "Last-Event-ID";
  if (!last_event_id.empty()) since = last_event_id;
  if (since.empty()) return feed;
  auto from = read_beginning(named, since);
  if (!from) return from.error();
  feed.from = *std::move(from);
  return feed;
}

std::string feed_text(FeedForm form, const std::string& event, const std::string& id) {
  auto object = ObjectText::sliced(event).value_or(ObjectText());
  object.set("id", quote_json(id));
  if (form == FeedForm::lines) return object.text() + "\n";
  return "id: " + id + "\ndata: " + object.text() + "\n\n";
}

}  // namespace dockherd::herd_api
