// The logs of removed tasks in the history's database, compressed. Every call blocks.
#pragma once

#include "agent/history/log_tail.hpp"
#include "agent/store/sqlite_connection.hpp"
#include "engine_api/herd/swarm_port.hpp"
#include "model/history.hpp"

namespace dockherd::agent {

inline constexpr const char* log_schema = R"sql(
  CREATE TABLE IF NOT EXISTS logs (
    container TEXT PRIMARY KEY, service TEXT, bytes INTEGER, lines INTEGER, last_nano INTEGER,
    description TEXT);
  CREATE TABLE IF NOT EXISTS log_pieces (
    container TEXT, first_line INTEGER, lines INTEGER, last_nano INTEGER, length INTEGER, data BLOB,
    UNIQUE (container, first_line));
)sql";

struct LogLimits {
  std::int64_t bytes = 48'000'000, bytes_per_service = 8'000'000;
  std::int64_t seconds = 7L * 24 * 3'600;
};

/// Each member that is not empty must match.
struct KeptLogFilter {
  std::string project, key, service, service_id, task;
  std::int64_t since = 0;  ///< Seconds since 1970.
};
DOCKHERD_JSON_STRUCT(KeptLogFilter, project, key, service, service_id, task, since)

/// The time of the container's last line that is kept; 0: none is.
Result<std::int64_t> last_kept_line(SqliteConnection& file, const std::string& container);
/// Appends to the container's log, and sets its times. `pieces` is not empty.
Result<void> append_log(SqliteConnection& file, model::KeptLog log,
                        const std::deque<LogPiece>& pieces);
/// Removes the logs that are too old. For room, the service that takes the most loses its oldest.
Result<void> trim_logs(SqliteConnection& file, std::int64_t now, const LogLimits& limits = {});

/// The newest 2,000 at most, the newest first.
Result<std::vector<model::KeptLog>> list_logs(SqliteConnection& file, const KeptLogFilter& filter);
/// Reads one piece, which begins at the line `from` or later.
Result<engine_api::KeptLines> read_log(SqliteConnection& file, const std::string& container,
                                       const LogSelection& selection, std::int64_t from);

}  // namespace dockherd::agent
