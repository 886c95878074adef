#include "agent/history/log_table.hpp"

#include <zlib.h>

#include "base/event_time.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_listed_logs = 2'000;
/// Counted for each piece, for its rows and the unused parts of their pages.
constexpr std::int64_t piece_overhead_bytes = 2'000;

const Bytef* bytes_of(const std::string& text) {
  return reinterpret_cast<const Bytef*>(text.data());
}

std::string compressed(const std::string& text) {
  uLongf length = compressBound(text.size());
  std::string data(length, '\0');
  compress2(reinterpret_cast<Bytef*>(data.data()), &length, bytes_of(text), text.size(),
            Z_BEST_SPEED);
  data.resize(length);
  return data;
}

std::optional<std::string> uncompressed(const std::string& data, std::int64_t expected) {
  if (expected < 0 || expected > static_cast<std::int64_t>(LogTail::max_bytes)) return std::nullopt;
  auto length = static_cast<uLongf>(expected);
  std::string text(length, '\0');
  if (uncompress(reinterpret_cast<Bytef*>(text.data()), &length, bytes_of(data), data.size()) !=
      Z_OK)
    return std::nullopt;
  return text;
}

bool is_chosen(const model::KeptLog& log, const KeptLogFilter& filter) {
  const auto fits = [](const std::string& wanted, const std::string& value) {
    return wanted.empty() || wanted == value;
  };
  return fits(filter.project, log.project) && fits(filter.key, log.key) &&
         fits(filter.service, log.service) && fits(filter.service_id, log.service_id) &&
         fits(filter.task, log.task);
}

Result<void> remove_log(SqliteConnection& file, const std::string& container) {
  if (auto done = file.run("DELETE FROM log_pieces WHERE container = ?", {container}); !done)
    return done;
  return file.run("DELETE FROM logs WHERE container = ?", {container});
}

}  // namespace

Result<std::int64_t> last_kept_line(SqliteConnection& file, const std::string& container) {
  std::int64_t nano = 0;
  const auto done =
      file.run("SELECT last_nano FROM logs WHERE container = ?", {container}, [&](const auto& row) {
        nano = row.integer(0);
        return false;
      });
  if (!done) return done.error();
  return nano;
}

Result<void> append_log(SqliteConnection& file, model::KeptLog log,
                        const std::deque<LogPiece>& pieces) {
  std::int64_t bytes = 0, lines = 0;
  log.started = pieces.front().first_nano / nanos_per_second;
  log.ended = pieces.back().last_nano / nanos_per_second;
  auto done = file.run(
      "SELECT bytes, lines, description FROM logs WHERE container = ?", {log.container},
      [&](const SqliteRow& row) {
        bytes = row.integer(0);
        lines = row.integer(1);
        if (const auto before = struct_from<model::KeptLog>(json_or_null(row.text(2)), "a log"))
          log.started = before->started;
        return false;
      });
  for (const LogPiece& piece : pieces) {
    if (!done) return done;
    const std::string data = compressed(piece.frames);
    done = file.run(
        "INSERT INTO log_pieces VALUES (?, ?, ?, ?, ?, CAST(? AS BLOB))",
        {log.container, lines, piece.lines, piece.last_nano, std::ssize(piece.frames), data});
    bytes += std::ssize(data) + piece_overhead_bytes;
    lines += piece.lines;
  }
  if (!done) return done;
  return file.run(
      "REPLACE INTO logs VALUES (?, ?, ?, ?, ?, ?)",
      {log.container, log.service, bytes, lines, pieces.back().last_nano, dump_json(log)});
}

Result<void> trim_logs(SqliteConnection& file, std::int64_t now, const LogLimits& limits) {
  struct OfService {
    std::deque<std::pair<std::string, std::int64_t>> logs;  // Container and size; oldest first.
    std::int64_t bytes = 0;
  };
  std::map<std::string, OfService> services;
  std::vector<std::string> removed;
  std::int64_t total = 0;
  auto done = file.run("SELECT container, service, bytes, last_nano FROM logs ORDER BY last_nano",
                       {}, [&](const SqliteRow& row) {
                         if (row.integer(3) / nanos_per_second < now - limits.seconds) {
                           removed.push_back(row.text(0));
                           return true;
                         }
                         OfService& service = services[row.text(1)];
                         service.logs.emplace_back(row.text(0), row.integer(2));
                         service.bytes += row.integer(2);
                         total += row.integer(2);
                         return true;
                       });
  while (!services.empty()) {
    OfService& largest = std::ranges::max_element(services, {}, [](const auto& each) {
                           return each.second.bytes;
                         })->second;
    if (largest.logs.empty() ||
        (total <= limits.bytes && largest.bytes <= limits.bytes_per_service))
      break;
    removed.push_back(largest.logs.front().first);
    largest.bytes -= largest.logs.front().second;
    total -= largest.logs.front().second;
    largest.logs.pop_front();
  }
  for (const std::string& container : removed) {
    if (done) done = remove_log(file, container);
  }
  return done;
}

Result<std::vector<model::KeptLog>> list_logs(SqliteConnection& file, const KeptLogFilter& filter) {
  std::vector<model::KeptLog> logs;
  const auto done = file.run(
      "SELECT description FROM logs WHERE last_nano / 1000000000 >= ? ORDER BY last_nano DESC",
      {filter.since}, [&](const SqliteRow& row) {
        auto log = struct_from<model::KeptLog>(json_or_null(row.text(0)), "a log");
        if (log && is_chosen(*log, filter)) logs.push_back(*std::move(log));
        return logs.size() < max_listed_logs;
      });
  if (!done) return done.error();
  return logs;
}

Result<engine_api::KeptLines> read_log(SqliteConnection& file, const std::string& container,
                                       const LogSelection& selection, std::int64_t from) {
  const auto counted = file.value_of("SELECT lines FROM logs WHERE container = ?", {container});
  if (!counted) return counted.error();
  const std::int64_t lines = digits_of(*counted);
  if (selection.tail >= 0) from = std::max(from, lines - selection.tail);
  engine_api::KeptLines read;
  bool is_intact = true;
  const auto done = file.run(
      "SELECT first_line, lines, length, data FROM log_pieces "
      "WHERE container = ? AND first_line + lines > ? AND last_nano >= ? ORDER BY first_line",
      {container, from, selection.since_nano}, [&](const SqliteRow& row) {
        const std::optional<std::string> frames = uncompressed(row.text(3), row.integer(2));
        is_intact = frames.has_value();
        if (frames) read.frames = select_lines(*frames, selection, from - row.integer(0));
        if (const std::int64_t end = row.integer(0) + row.integer(1); end < lines) read.next = end;
        return false;
      });
  if (!done) return done.error();
  if (!is_intact) return Error(errc::internal, "a kept log is damaged");
  return read;
}

}  // namespace dockherd::agent
