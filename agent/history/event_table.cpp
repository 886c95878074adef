#include "agent/history/event_table.hpp"

#include <set>

namespace dockherd::agent {

namespace {

bool is_wanted_event(const model::TimelineEvent& event, const TimelineQuery& query) {
  return (query.project.empty() || event.project == query.project) &&
         (query.operator_name.empty() || event.is_for_all || event.owner == query.operator_name);
}

}  // namespace

Result<void> add_events(SqliteConnection& file, const std::vector<model::TimelineEvent>& events,
                        std::int64_t max_of_a_kind) {
  std::set<std::string> kinds;
  for (const model::TimelineEvent& event : events) {
    kinds.insert(event.kind);
    auto done = file.run("INSERT OR IGNORE INTO events VALUES (?, ?, ?, ?)",
                         {event.id, event.kind, event.time, dump_json(event)});
    if (!done) return done;
  }
  for (const std::string& kind : kinds) {
    auto done = file.run(
        "DELETE FROM events WHERE rowid IN "
        "(SELECT rowid FROM events WHERE kind = ? ORDER BY time DESC LIMIT -1 OFFSET ?)",
        {kind, max_of_a_kind});
    if (!done) return done;
  }
  return {};
}

Result<std::vector<model::TimelineEvent>> read_events(SqliteConnection& file,
                                                      const TimelineQuery& query) {
  std::vector<model::TimelineEvent> events;
  const auto done = file.run(
      "SELECT event FROM events WHERE time >= ?1 AND ?2 IN ('', kind) ORDER BY time DESC",
      {query.since, query.kind}, [&](const SqliteRow& row) {
        auto event = struct_from<model::TimelineEvent>(json_or_null(row.text(0)), "an event");
        if (event && is_wanted_event(*event, query)) events.push_back(*std::move(event));
        return events.size() < query.limit;
      });
  if (!done) return done.error();
  return events;
}

}  // namespace dockherd::agent
