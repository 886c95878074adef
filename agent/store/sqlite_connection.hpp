// A connection to a SQLite file. Every call blocks, and only one thread may call at a time.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <variant>

#include "base/error.hpp"

struct sqlite3;
struct sqlite3_stmt;

namespace dockherd::agent {

class SqliteRow {
 public:
  explicit SqliteRow(sqlite3_stmt* statement) : statement_(statement) {}

  std::int64_t integer(int column) const;
  std::string text(int column) const;

 private:
  sqlite3_stmt* statement_;
};

class SqliteConnection {
 public:
  /// A text may have any bytes.
  using Value = std::variant<std::int64_t, std::string_view>;
  /// Returns whether it wants another row.
  using Visit = std::function<bool(const SqliteRow&)>;

  /// Creates the file if necessary, readable only by its owner.
  Result<void> open(const std::filesystem::path& path);
  void close();
  /// The space of the write-ahead log then stays reserved while the file is closed.
  void keep_log_file();
  const std::filesystem::path& path() const { return path_; }

  /// Runs any number of statements without parameters.
  Result<void> execute(const std::string& sql);
  /// Runs one statement. `sql` is a literal, and is prepared only once. `visit` must not run the
  /// same one.
  Result<void> run(const char* sql, std::initializer_list<Value> parameters,
                   const Visit& visit = {});
  /// The first column of the first row; empty if there is no row.
  Result<std::string> value_of(const char* sql, std::initializer_list<Value> parameters = {});
  /// Keeps all changes of `work`, or none if it fails.
  Result<void> transaction(const std::function<Result<void>()>& work);

  /// Whether a call has failed because of the file's contents.
  bool is_damaged() const { return is_damaged_; }
  /// For damage that the caller has found.
  Error damage(const std::string& what);

 private:
  struct Closer {
    void operator()(sqlite3* connection) const;
    void operator()(sqlite3_stmt* statement) const;
  };

  Error last_error();

  std::filesystem::path path_;
  std::unique_ptr<sqlite3, Closer> connection_;
  std::map<std::string_view, std::unique_ptr<sqlite3_stmt, Closer>> statements_;
  bool is_damaged_ = false;
};

}  // namespace dockherd::agent
