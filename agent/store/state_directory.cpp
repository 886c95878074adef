#include "agent/store/state_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "agent/store/local_kinds.hpp"
#include "base/owned_descriptor.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* herd_entry = "herd";
constexpr const char* conflict_prefix = "conflict-";
const std::string salvaged_name = "state.db.salvaged";

void sync_directory(const std::filesystem::path& path) {
  const OwnedDescriptor directory(::open(path.c_str(), O_DIRECTORY | O_CLOEXEC));
  if (directory.is_open()) ::fsync(directory.get());
}

}  // namespace

bool HerdIdentity::continues(const HerdIdentity& earlier) const {
  if (earlier.key_ids.empty()) return name == earlier.name || !key_ids.empty();
  const auto is_known = [&earlier](const std::string& id) { return earlier.key_ids.contains(id); };
  return name == earlier.name && std::ranges::any_of(key_ids, is_known);
}

/// A file that cannot be looked at may well be there.
bool StateDirectory::has(const std::string& name) const {
  std::error_code failure;
  return std::filesystem::exists(path_ / name, failure) || failure;
}

/// The database goes first. SQLite discards a log that it finds beside a new database, whereas the
/// old database without its log could look intact and be outdated.
Result<void> StateDirectory::set_aside(const std::string& suffix) const {
  const std::string from = database(), to = from + "." + suffix;
  std::error_code failure;
  std::filesystem::rename(from, to, failure);
  if (failure) return Error(errc::internal, from + " cannot be renamed: " + failure.message());
  std::filesystem::rename(from + "-wal", to + "-wal", failure);
  sync_directory(path_);
  return {};
}

std::vector<std::string> StateDirectory::damaged_files() const {
  return list("state.db.damaged-", "-wal");
}

Result<void> StateDirectory::write_conflict(const std::string& name,
                                            const std::string& text) const {
  const std::filesystem::path file = path_ / (conflict_prefix + name);
  if (!trust::replace_file(file, text)) {
    const std::string reason = std::generic_category().message(errno);
    return Error(errc::internal, file.string() + " cannot be written: " + reason);
  }
  sync_directory(path_);
  return {};
}

std::vector<std::string> StateDirectory::conflict_files() const {
  return list(conflict_prefix, ".new");
}

std::vector<std::string> StateDirectory::list(std::string_view prefix,
                                              std::string_view excluded_suffix) const {
  std::vector<std::string> paths;
  std::error_code failure;
  for (std::filesystem::directory_iterator each(path_, failure), end; !failure && each != end;
       each.increment(failure)) {
    const std::string name = each->path().filename();
    if (name.starts_with(prefix) && !name.ends_with(excluded_suffix)) paths.push_back(each->path());
  }
  std::ranges::sort(paths);
  return paths;
}

void StateDirectory::flush_file_system() const {
  const OwnedDescriptor directory(::open(path_.c_str(), O_DIRECTORY | O_CLOEXEC));
  if (directory.is_open()) ::syncfs(directory.get());
}

Result<void> StateDirectory::write_salvaged(SqliteFile& from, bool keeps_disk_id) const {
  std::error_code ignored;
  std::filesystem::create_directories(path_, ignored);
  std::filesystem::remove(path_ / salvaged_name, ignored);
  SqliteFile copy;
  if (auto opened = copy.open(path_ / salvaged_name); !opened) return opened;
  LocalChanges intact;
  from.read("", [&intact](LocalEntry entry) { intact[entry.name] = std::move(entry.text); });
  if (!keeps_disk_id) intact.erase(stored_disk.prefix);
  return copy.write(intact);
}

/// Also finishes a replace_damaged() that was cut off.
void StateDirectory::install_salvaged() const {
  if (has_database() || !has(salvaged_name)) return;
  std::error_code ignored;
  std::filesystem::remove(path_ / "state.db-wal", ignored);
  std::filesystem::rename(path_ / salvaged_name, database(), ignored);
  std::filesystem::rename(path_ / (salvaged_name + "-wal"), path_ / "state.db-wal", ignored);
  sync_directory(path_);
}

/// Keeps the intact entries, because a herd of one host has no other source. The disk gets a new
/// id, so other hosts know that it may have lost something.
Result<void> StateDirectory::replace_damaged(SqliteFile& file) const {
  Result<void> done = write_salvaged(file, false);
  file.close();
  int number = 1;
  while (has(fmt::format("state.db.damaged-{}", number))) ++number;
  if (done) done = set_aside(fmt::format("damaged-{}", number));
  if (!done) return done;
  install_salvaged();
  return file.open(database());
}

Result<void> StateDirectory::restore_if_deleted(SqliteFile& file) const {
  if (has_database()) return {};
  if (auto done = write_salvaged(file, true); !done)
    return Error(errc::internal, "the database was deleted: " + done.error().message);
  file.close();
  install_salvaged();
  return file.open(database());
}

Result<void> StateDirectory::claim(SqliteFile& file, const HerdIdentity& herd) const {
  json stored;
  auto done =
      file.read(herd_entry, [&](const LocalEntry& each) { stored = json_or_null(each.text); });
  const auto earlier = struct_from<HerdIdentity>(stored, herd_entry);
  if (!done || (earlier && *earlier == herd)) return done;
  LocalChanges changes;
  if (earlier && !herd.continues(*earlier) && !has("same-herd")) {
    bool has_records = false;
    done = file.read("", [&](const LocalEntry& each) {
      has_records |= each.name.starts_with(stored_replicas.prefix);
      if (each.name.starts_with(stored_tombstones.prefix)) changes[each.name] = std::nullopt;
    });
    if (!done) return done;
    if (has_records)
      return Error(errc::bad_config,
                   fmt::format("{0} has the services, secrets and jobs of a herd with another {1}. "
                               "If this herd has only changed its {1}: touch {2}. To join another "
                               "herd without them: rm {0}",
                               database().string(), earlier->name == herd.name ? "key" : "name",
                               (path_ / "same-herd").string()));
  }
  changes[herd_entry] = dump_json(herd);
  return file.write(changes);
}

Result<SqliteFile> StateDirectory::open(const HerdIdentity& herd, const Logger& log) const {
  std::error_code ignored;  // Opening the file reports it.
  if (std::filesystem::create_directories(path_, ignored)) sync_directory(path_ / "..");
  install_salvaged();
  const bool is_new = !has_database();
  SqliteFile file;
  Result<void> done = file.open(database());
  if (done) done = file.check();
  if (!done && file.is_damaged()) {
    log->error("the database is set aside and refilled from the other hosts error={}",
               loggable(done.error().message, 512));
    done = replace_damaged(file);
  }
  if (done) done = claim(file, herd);
  if (done) return file;
  file.close();
  if (is_new && done.error().code != errc::busy) std::filesystem::remove(database(), ignored);
  return done.error();
}

}  // namespace dockherd::agent
