// Keeps values on this host across restarts and power cuts: in the agent's database, or in labels
// where the agent has no state directory.
#pragma once

#include "agent/state/herd.hpp"
#include "agent/store/label_store.hpp"
#include "base/shared_end.hpp"

namespace dockherd::agent {

/// One for each node. All calls wait until the labels of an earlier release have been imported.
class LocalStore {
 public:
  /// `database` may be null.
  LocalStore(Herd& herd, const Daemons& daemons, Database* database);

  /// If not, the store needs the daemon, and a name can be written only once.
  bool has_database() const { return database_ != nullptr && !database_->is_downgrading(); }

  /// Gives up after `max_tries` failures; 0: never.
  asio::awaitable<Result<std::vector<LocalEntry>>> load(const LocalKind& kind, int max_tries = 0);
  asio::awaitable<Result<void>> write(const LocalKind& kind, std::string name, json value);
  asio::awaitable<Result<void>> remove(const LocalKind& kind, std::string name);
  /// Whether a prune has removed the value's label. Never so with a database.
  asio::awaitable<bool> was_pruned(const LocalKind& kind, std::string name);

  /// Why the last call to the database or the migration failed; empty if it succeeded.
  const std::string& failure() const { return failure_; }
  std::vector<std::string> damaged_files() const;

  /// See Database. Does nothing without one.
  asio::awaitable<Result<void>> write_conflict(std::string name, json record);
  std::vector<std::string> conflict_files() const;

 private:
  asio::awaitable<void> open();
  asio::awaitable<Result<void>> commit(std::string name, std::optional<std::string> text);
  bool uses_label(const LocalKind& kind) const;
  void note_outcome(const Result<void>& outcome);

  Herd& herd_;
  const Daemons& daemons_;
  Database* database_;
  std::shared_ptr<SharedEnd> opening_;  // The current attempt; null once the store is open.
  std::string failure_;
};

}  // namespace dockherd::agent
