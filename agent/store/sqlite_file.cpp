#include "agent/store/sqlite_file.hpp"

#include "base/fnv1a.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

namespace {

constexpr std::int64_t page_bytes = 4'096, reserved_bytes = 4 << 20;

/// With an exclusive lock SQLite needs no shared-memory file, which a full disk could not hold. The
/// log is checkpointed at 1 MiB, well within its reserve.
constexpr const char* connection_settings = R"sql(
  PRAGMA locking_mode = EXCLUSIVE;
  PRAGMA page_size = 4096;
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = FULL;
  PRAGMA wal_autocheckpoint = 256;
  PRAGMA secure_delete = FAST;
  PRAGMA temp_store = MEMORY;
  PRAGMA cache_size = -512;
  CREATE TABLE IF NOT EXISTS entries (name TEXT PRIMARY KEY, checksum INTEGER, text TEXT);
)sql";

/// SQLite checks the structure of its pages, but not the values in them.
std::int64_t entry_checksum(std::string_view name, std::string_view text) {
  return static_cast<std::int64_t>(fnv1a(fnv1a(fnv1a_start, name), text));
}

}  // namespace

Result<void> SqliteFile::open(const std::filesystem::path& path) {
  if (auto opened = connection_.open(path); !opened) return opened;
  connection_.keep_log_file();
  return connection_.execute(connection_settings);
}

Result<void> SqliteFile::check() {
  const auto verdict = connection_.value_of("PRAGMA integrity_check(1)");
  if (!verdict) return verdict.error();
  if (*verdict != "ok") return connection_.damage(*verdict);
  return read("", [](const LocalEntry&) {});
}

Result<void> SqliteFile::read(const std::string& prefix,
                              const std::function<void(LocalEntry)>& visit) {
  Result<void> outcome;
  const auto done =
      connection_.run("SELECT name, checksum, text FROM entries WHERE name >= ? ORDER BY name",
                      {prefix}, [&](const SqliteRow& row) {
                        LocalEntry entry{row.text(0), row.text(2)};
                        if (!entry.name.starts_with(prefix)) return false;
                        if (row.integer(1) == entry_checksum(entry.name, entry.text)) {
                          visit(std::move(entry));
                        } else {
                          outcome = connection_.damage("an entry has the wrong checksum");
                        }
                        return true;
                      });
  return done ? outcome : done;
}

Result<void> SqliteFile::try_write(const LocalChanges& changes) {
  return connection_.transaction([&]() -> Result<void> {
    for (const auto& [name, text] : changes) {
      auto done = text ? connection_.run(
                             "INSERT INTO entries VALUES (?1, ?2, ?3) "
                             "ON CONFLICT (name) DO UPDATE SET checksum = ?2, text = ?3",
                             {name, entry_checksum(name, *text), *text})
                       : connection_.run("DELETE FROM entries WHERE name = ?", {name});
      if (!done) return done;
    }
    return {};
  });
}

Result<void> SqliteFile::write(const LocalChanges& changes) {
  Result<void> done = try_write(changes);
  // After a checkpoint the log starts again at its beginning, in space that it already has.
  if (!done && !is_damaged() && connection_.execute("PRAGMA wal_checkpoint"))
    done = try_write(changes);
  return done;
}

void SqliteFile::reserve_space() {
  const auto free_pages = connection_.value_of("PRAGMA freelist_count");
  if (!free_pages || digits_of(*free_pages) * page_bytes >= reserved_bytes / 2) return;
  // If the file could not grow, the new pages would stay in the log and use up its reserve.
  std::error_code failure;
  const auto space = std::filesystem::space(connection_.path(), failure);
  if (failure || space.available < 4 * reserved_bytes) return;
  if (write({{"reserve", std::string(reserved_bytes, ' ')}})) write({{"reserve", std::nullopt}});
}

}  // namespace dockherd::agent
