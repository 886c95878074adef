// The port to this host's database: texts by name, which survive a power cut.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"

namespace dockherd::agent {

struct LocalEntry {
  std::string name;
  std::string text;
};

/// New texts by name. A name without a text is removed.
using LocalChanges = std::map<std::string, std::optional<std::string>>;

class Database {
 public:
  virtual ~Database() = default;

  /// The entries whose names start with `prefix`, sorted by name.
  virtual asio::awaitable<Result<std::vector<LocalEntry>>> list(std::string prefix) = 0;
  /// Applies all changes or none, in the order of the calls. Returns once they are on disk.
  virtual asio::awaitable<Result<void>> write(LocalChanges changes) = 0;

  /// Begins to flush the whole file system that the database is on. Writes do not wait for that.
  virtual void flush_file_system() = 0;

  /// Whether the user is about to install a release that reads only labels.
  virtual bool is_downgrading() const = 0;
  /// Flushes the labels that replace the database to disk, and then sets the database aside.
  virtual asio::awaitable<Result<void>> retire() = 0;

  /// The paths of damaged databases that were set aside and are still there.
  virtual std::vector<std::string> damaged_files() const = 0;

  /// Saves a record that has lost a conflict in a file, which stays until the user removes it.
  virtual asio::awaitable<Result<void>> write_conflict(std::string name, std::string text) = 0;
  virtual std::vector<std::string> conflict_files() const = 0;
};

}  // namespace dockherd::agent
