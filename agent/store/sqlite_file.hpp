// One SQLite file with texts by name. Every call blocks, and only one thread may call at a time.
#pragma once

#include "agent/store/database.hpp"
#include "agent/store/sqlite_connection.hpp"

namespace dockherd::agent {

class SqliteFile {
 public:
  /// Creates the file if necessary, and locks it until close(). Fails with `busy` when another
  /// agent has it open.
  Result<void> open(const std::filesystem::path& path);
  /// Moves all changes from the write-ahead log into the file.
  void close() { connection_.close(); }

  /// Reads every page and every entry.
  Result<void> check();
  /// Whether a call has failed because of the file's contents.
  bool is_damaged() const { return connection_.is_damaged(); }

  /// If the file is damaged, `visit` gets the entries that are intact and the call fails.
  Result<void> read(const std::string& prefix, const std::function<void(LocalEntry)>& visit);
  Result<void> write(const LocalChanges& changes);

  /// Allocates free pages in the file and its log, so that writes still succeed on a full disk. A
  /// spare file that is deleted on demand would not do: another process could take its space.
  void reserve_space();

 private:
  Result<void> try_write(const LocalChanges& changes);

  SqliteConnection connection_;
};

}  // namespace dockherd::agent
