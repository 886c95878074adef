#include "agent/store/sqlite_connection.hpp"

#include <fcntl.h>
#include <sqlite3.h>

#include "base/owned_descriptor.hpp"

namespace dockherd::agent {

namespace {

/// A text must live until the statement is reset.
void bind_value(sqlite3_stmt* statement, int position, const SqliteConnection::Value& value) {
  if (const auto* const text = std::get_if<std::string_view>(&value)) {
    sqlite3_bind_text64(statement, position, text->empty() ? "" : text->data(), text->size(),
                        nullptr, SQLITE_UTF8);
  } else {
    sqlite3_bind_int64(statement, position, std::get<std::int64_t>(value));
  }
}

}  // namespace

std::int64_t SqliteRow::integer(int column) const {
  return sqlite3_column_int64(statement_, column);
}

std::string SqliteRow::text(int column) const {
  const auto* const bytes = static_cast<const char*>(sqlite3_column_blob(statement_, column));
  if (bytes == nullptr) return "";
  return {bytes, static_cast<std::size_t>(sqlite3_column_bytes(statement_, column))};
}

/// The second version allows for statements that are finalized later, as in an assignment.
void SqliteConnection::Closer::operator()(sqlite3* connection) const {
  sqlite3_close_v2(connection);
}

void SqliteConnection::Closer::operator()(sqlite3_stmt* statement) const {
  sqlite3_finalize(statement);
}

Error SqliteConnection::last_error() {
  const int code = sqlite3_errcode(connection_.get());
  const std::string message = sqlite3_errmsg(connection_.get());
  // The statements are constants, so SQLITE_ERROR means that the header or the schema is wrong.
  if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB || code == SQLITE_ERROR)
    return damage(message);
  if (code == SQLITE_BUSY) return {errc::busy, path_.string() + " is in use by another process"};
  return {errc::internal, path_.string() + ": " + message};
}

Error SqliteConnection::damage(const std::string& what) {
  is_damaged_ = true;
  return {errc::internal, path_.string() + " is damaged: " + what};
}

Result<void> SqliteConnection::open(const std::filesystem::path& path) {
  close();
  path_ = path;
  is_damaged_ = false;
  {
    // SQLite would create a file that all can read.
    const OwnedDescriptor created(::open(path.c_str(), O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  }
  sqlite3* connection = nullptr;
  const int code = sqlite3_open_v2(path.c_str(), &connection, SQLITE_OPEN_READWRITE, nullptr);
  connection_.reset(connection);
  if (code != SQLITE_OK) return last_error();
  if (sqlite3_db_readonly(connection, "main") == 1)
    return Error(errc::internal, path.string() + " is not writable");
  return {};
}

void SqliteConnection::close() {
  statements_.clear();
  connection_.reset();
}

void SqliteConnection::keep_log_file() {
  int keeps_log = 1;
  sqlite3_file_control(connection_.get(), "main", SQLITE_FCNTL_PERSIST_WAL, &keeps_log);
}

Result<void> SqliteConnection::execute(const std::string& sql) {
  if (sqlite3_exec(connection_.get(), sql.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK)
    return last_error();
  return {};
}

Result<void> SqliteConnection::run(const char* sql, std::initializer_list<Value> parameters,
                                   const Visit& visit) {
  auto& prepared = statements_[sql];
  sqlite3_stmt* statement = prepared.get();
  if (statement == nullptr) {
    sqlite3_prepare_v2(connection_.get(), sql, -1, &statement, nullptr);
    if (statement == nullptr) return last_error();
    prepared.reset(statement);
  }
  int position = 0;
  for (const Value& value : parameters) bind_value(statement, ++position, value);
  int code = sqlite3_step(statement);
  while (code == SQLITE_ROW && (!visit || visit(SqliteRow(statement))))
    code = sqlite3_step(statement);
  Result<void> outcome;
  if (code != SQLITE_ROW && code != SQLITE_DONE) outcome = last_error();
  sqlite3_reset(statement);
  sqlite3_clear_bindings(statement);
  return outcome;
}

Result<std::string> SqliteConnection::value_of(const char* sql,
                                               std::initializer_list<Value> parameters) {
  std::string value;
  const auto done = run(sql, parameters, [&value](const SqliteRow& row) {
    value = row.text(0);
    return false;
  });
  if (!done) return done.error();
  return value;
}

Result<void> SqliteConnection::transaction(const std::function<Result<void>()>& work) {
  Result<void> done = execute("BEGIN IMMEDIATE");
  if (done) done = work();
  if (done) done = execute("COMMIT");
  if (connection_ && sqlite3_get_autocommit(connection_.get()) == 0) execute("ROLLBACK");
  return done;
}

}  // namespace dockherd::agent
