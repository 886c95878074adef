// The agent's database. SQLite runs on a thread of its own, so the event loop never waits for the
// disk. Writes that arrive during a commit share the next one.
#pragma once

#include <atomic>
#include <boost/asio/thread_pool.hpp>

#include "agent/store/state_directory.hpp"
#include "base/shared_end.hpp"

namespace dockherd::agent {

/// Must live until the event loop has run out of work.
class SqliteDatabase final : public Database {
 public:
  /// Returns null when the agent has to keep its values in labels: during a downgrade, and when the
  /// first database cannot be created.
  static Result<std::unique_ptr<SqliteDatabase>> open(const asio::any_io_executor& executor,
                                                      const StateDirectory& directory,
                                                      const HerdIdentity& herd, const Logger& log);

  SqliteDatabase(asio::any_io_executor executor, StateDirectory directory, SqliteFile file);

  asio::awaitable<Result<std::vector<LocalEntry>>> list(std::string prefix) override;
  asio::awaitable<Result<void>> write(LocalChanges changes) override;
  void flush_file_system() override;
  bool is_downgrading() const override { return is_downgrading_; }
  asio::awaitable<Result<void>> retire() override;
  std::vector<std::string> damaged_files() const override;
  asio::awaitable<Result<void>> write_conflict(std::string name, std::string text) override;
  std::vector<std::string> conflict_files() const override;

  /// Writes the file again if somebody has deleted it. Call this at intervals.
  void restore_if_deleted();
  /// The agent restarts then, which replaces the file.
  bool is_damaged() const { return is_damaged_; }

 private:
  /// The thread owns the data from submit() until `end` comes. Its caller may be cancelled earlier.
  struct Call {
    explicit Call(const asio::any_io_executor& executor) : end(executor) {}

    LocalChanges changes;
    std::vector<LocalEntry> entries;
    Result<void> outcome;
    bool has_ended = false;
    SharedEnd end;
  };

  void submit(std::shared_ptr<Call> call, std::function<Result<void>(Call&)> work);
  static asio::awaitable<Result<void>> outcome_of(std::shared_ptr<Call> call);
  void commit_next();

  asio::any_io_executor executor_;
  const StateDirectory directory_;
  const bool is_downgrading_, had_damage_;
  bool had_conflicts_;
  SqliteFile file_;  // Only the thread uses it.
  std::atomic<bool> is_damaged_ = false, is_flush_queued_ = false;
  std::shared_ptr<Call> committing_, next_commit_;
  asio::thread_pool thread_{1}, flush_thread_{1};  // Last, so that they are joined first.
};

}  // namespace dockherd::agent
