// Opens the database in the agent's state directory: replaces a damaged one, and refuses that of
// another herd. Every call blocks.
#pragma once

#include <set>

#include "agent/store/sqlite_file.hpp"
#include "base/json_structs.hpp"
#include "base/log.hpp"

namespace dockherd::agent {

/// What tells one herd from another. Agents that differ in it do not talk to each other.
struct HerdIdentity {
  std::string name;
  std::set<std::string> key_ids;

  /// A herd may get its first key, and may change its key by using both for a while. Pure.
  bool continues(const HerdIdentity& earlier) const;
  bool operator==(const HerdIdentity&) const = default;
};
DOCKHERD_JSON_STRUCT(HerdIdentity, name, key_ids)

class StateDirectory {
 public:
  explicit StateDirectory(std::filesystem::path path) : path_(std::move(path)) {}

  bool has_database() const { return has("state.db"); }
  /// The package creates this file before it is replaced by an older one.
  bool is_downgrading() const { return has("downgrade"); }
  /// Leaves no file behind when it fails to create the first one.
  Result<SqliteFile> open(const HerdIdentity& herd, const Logger& log) const;
  /// A deleted file can still be read while it is open. This replaces it with a copy.
  Result<void> restore_if_deleted(SqliteFile& file) const;
  void flush_file_system() const;
  /// Renames the database and its log to state.db.SUFFIX.
  Result<void> set_aside(const std::string& suffix) const;
  std::vector<std::string> damaged_files() const;
  /// Writes and syncs the file conflict-NAME.
  Result<void> write_conflict(const std::string& name, const std::string& text) const;
  std::vector<std::string> conflict_files() const;

 private:
  std::filesystem::path database() const { return path_ / "state.db"; }
  bool has(const std::string& name) const;
  std::vector<std::string> list(std::string_view prefix, std::string_view excluded_suffix) const;
  Result<void> write_salvaged(SqliteFile& from, bool keeps_disk_id) const;
  void install_salvaged() const;
  Result<void> replace_damaged(SqliteFile& file) const;
  Result<void> claim(SqliteFile& file, const HerdIdentity& herd) const;

  std::filesystem::path path_;
};

}  // namespace dockherd::agent
