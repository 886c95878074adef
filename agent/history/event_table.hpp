// The timeline in the history's database. Every call blocks.
#pragma once

#include "agent/store/sqlite_connection.hpp"
#include "model/history.hpp"

namespace dockherd::agent {

inline constexpr const char* event_schema = R"sql(
  CREATE TABLE IF NOT EXISTS events (id TEXT PRIMARY KEY, kind TEXT, time INTEGER, event TEXT);
  CREATE INDEX IF NOT EXISTS events_by_kind ON events (kind, time);
  CREATE INDEX IF NOT EXISTS events_by_time ON events (time);
)sql";

struct TimelineQuery {
  std::string project, kind;  ///< Empty: all.
  std::string operator_name;  ///< Only what this operator may see; empty: everything.
  std::int64_t since = 0;     ///< Milliseconds since 1970.
  std::size_t limit = 100;
};
DOCKHERD_JSON_STRUCT(TimelineQuery, project, kind, operator_name, since, limit)

/// Ignores the events that it has. Each kind has its own limit, so that a script that changes many
/// containers does not push out the releases.
Result<void> add_events(SqliteConnection& file, const std::vector<model::TimelineEvent>& events,
                        std::int64_t max_of_a_kind = 3'000);
/// The newest first.
Result<std::vector<model::TimelineEvent>> read_events(SqliteConnection& file,
                                                      const TimelineQuery& query);

}  // namespace dockherd::agent
