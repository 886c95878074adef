#include "agent/store/sqlite_file.hpp"

#include <fcntl.h>
#include <sqlite3.h>

#include "base/fnv1a.hpp"
#include "base/owned_descriptor.hpp"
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
sqlite3_int64 entry_checksum(std::string_view name, std::string_view text) {
  return static_cast<sqlite3_int64>(fnv1a(fnv1a(fnv1a_start, name), text));
}

/// The text must live until the statement is reset.
void bind_text(sqlite3_stmt* statement, int position, const std::string& text) {
  sqlite3_bind_text64(statement, position, text.data(), text.size(), nullptr, SQLITE_UTF8);
}

std::string column_text(sqlite3_stmt* statement, int column) {
  const auto* const bytes = static_cast<const char*>(sqlite3_column_blob(statement, column));
  if (bytes == nullptr) return "";
  return {bytes, static_cast<std::size_t>(sqlite3_column_bytes(statement, column))};
}

}  // namespace

void SqliteFile::Closer::operator()(sqlite3* connection) const {
  sqlite3_close(connection);
}

void SqliteFile::Closer::operator()(sqlite3_stmt* statement) const {
  sqlite3_finalize(statement);
}

Error SqliteFile::last_error() {
  const int code = sqlite3_errcode(connection_.get());
  const std::string message = sqlite3_errmsg(connection_.get());
  // The statements are constants, so SQLITE_ERROR means that the header or the schema is wrong.
  if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB || code == SQLITE_ERROR)
    return damage(message);
  if (code == SQLITE_BUSY) return {errc::busy, path_.string() + " is in use by another process"};
  return {errc::internal, path_.string() + ": " + message};
}

Error SqliteFile::damage(const std::string& what) {
  is_damaged_ = true;
  return {errc::internal, path_.string() + " is damaged: " + what};
}

SqliteFile::Statement SqliteFile::prepare(const char* sql) {
  sqlite3_stmt* statement = nullptr;
  sqlite3_prepare_v2(connection_.get(), sql, -1, &statement, nullptr);
  return Statement(statement);
}

Result<void> SqliteFile::execute(const std::string& sql) {
  if (sqlite3_exec(connection_.get(), sql.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK)
    return last_error();
  return {};
}

/// Returns the first column of the first row.
Result<std::string> SqliteFile::query(const char* sql) {
  const Statement statement = prepare(sql);
  if (!statement || sqlite3_step(statement.get()) != SQLITE_ROW) return last_error();
  return column_text(statement.get(), 0);
}

Result<void> SqliteFile::open(const std::filesystem::path& path) {
  path_ = path;
  is_damaged_ = false;
  {
    // Records hold the services' variables, and SQLite would create a file that all can read.
    const OwnedDescriptor created(::open(path.c_str(), O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  }
  sqlite3* connection = nullptr;
  const int code = sqlite3_open_v2(path.c_str(), &connection, SQLITE_OPEN_READWRITE, nullptr);
  connection_.reset(connection);
  if (code != SQLITE_OK) return last_error();
  if (sqlite3_db_readonly(connection, "main") == 1)
    return Error(errc::internal, path.string() + " is not writable");
  int keeps_log = 1;  // Its space stays reserved while the agent is stopped.
  sqlite3_file_control(connection, "main", SQLITE_FCNTL_PERSIST_WAL, &keeps_log);
  return execute(connection_settings);
}

Result<void> SqliteFile::check() {
  const auto verdict = query("PRAGMA integrity_check(1)");
  if (!verdict) return verdict.error();
  if (*verdict != "ok") return damage(*verdict);
  return read("", [](const LocalEntry&) {});
}

Result<void> SqliteFile::read(const std::string& prefix,
                              const std::function<void(LocalEntry)>& visit) {
  const Statement rows =
      prepare("SELECT name, checksum, text FROM entries WHERE name >= ? ORDER BY name");
  if (!rows) return last_error();
  bind_text(rows.get(), 1, prefix);
  Result<void> outcome;
  for (int code = 0; (code = sqlite3_step(rows.get())) != SQLITE_DONE;) {
    if (code != SQLITE_ROW) return last_error();
    LocalEntry entry{column_text(rows.get(), 0), column_text(rows.get(), 2)};
    if (!entry.name.starts_with(prefix)) break;
    if (sqlite3_column_int64(rows.get(), 1) == entry_checksum(entry.name, entry.text)) {
      visit(std::move(entry));
    } else {
      outcome = damage("an entry has the wrong checksum");
    }
  }
  return outcome;
}

Result<void> SqliteFile::try_write(const LocalChanges& changes) {
  const Statement put = prepare(
      "INSERT INTO entries VALUES (?1, ?2, ?3) "
      "ON CONFLICT (name) DO UPDATE SET checksum = ?2, text = ?3");
  if (!put) return last_error();
  const Statement erase = prepare("DELETE FROM entries WHERE name = ?");
  if (!erase) return last_error();
  Result<void> done = execute("BEGIN IMMEDIATE");
  for (const auto& [name, text] : changes) {
    if (!done) break;
    sqlite3_stmt* const statement = text ? put.get() : erase.get();
    bind_text(statement, 1, name);
    if (text) {
      sqlite3_bind_int64(statement, 2, entry_checksum(name, *text));
      bind_text(statement, 3, *text);
    }
    if (sqlite3_step(statement) != SQLITE_DONE) done = last_error();
    sqlite3_reset(statement);
  }
  if (done) done = execute("COMMIT");
  if (sqlite3_get_autocommit(connection_.get()) == 0) execute("ROLLBACK");
  return done;
}

Result<void> SqliteFile::write(const LocalChanges& changes) {
  Result<void> done = try_write(changes);
  // After a checkpoint the log starts again at its beginning, in space that it already has.
  if (!done && !is_damaged_ && execute("PRAGMA wal_checkpoint")) done = try_write(changes);
  return done;
}

void SqliteFile::reserve_space() {
  const auto free_pages = query("PRAGMA freelist_count");
  if (!free_pages || digits_of(*free_pages) * page_bytes >= reserved_bytes / 2) return;
  // If the file could not grow, the new pages would stay in the log and use up its reserve.
  std::error_code failure;
  const auto space = std::filesystem::space(path_, failure);
  if (failure || space.available < 4 * reserved_bytes) return;
  if (write({{"reserve", std::string(reserved_bytes, ' ')}})) write({{"reserve", std::nullopt}});
}

}  // namespace dockherd::agent
