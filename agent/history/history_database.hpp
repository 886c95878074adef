// The file history.db. Nothing depends on it, so it is not synced, and a damaged one is replaced by
// an empty one.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/thread_pool.hpp>

#include "agent/store/sqlite_connection.hpp"
#include "base/log.hpp"
#include "base/shared_end.hpp"

namespace dockherd::agent {

/// Opens the file, and creates the tables. Blocks.
Result<void> open_history(SqliteConnection& file, const std::filesystem::path& path);

/// Must live until the event loop has run out of work.
class HistoryDatabase {
 public:
  HistoryDatabase(asio::any_io_executor executor, std::filesystem::path path, Logger log)
      : executor_(std::move(executor)), path_(std::move(path)), log_(std::move(log)) {}

  /// Runs on the database's thread, and may outlive its caller. So it must own what it uses.
  template <typename Value>
  using Work = std::function<Result<Value>(SqliteConnection& file)>;

  template <typename Value>
  asio::awaitable<Result<Value>> read(Work<Value> work) {
    const auto value = std::make_shared<Result<Value>>(Value());
    Work<void> keep_value = [value, work = std::move(work)](SqliteConnection& file) {
      *value = work(file);
      return *value ? Result<void>() : Result<void>(value->error());
    };
    if (auto done = co_await run(std::move(keep_value)); !done) co_return done.error();
    co_return std::move(*value);
  }
  /// In one transaction. The first of a series of failures is logged.
  asio::awaitable<void> write(Work<void> work);

 private:
  asio::awaitable<Result<void>> run(Work<void> work);
  Result<void> run_on_thread(const Work<void>& work);

  asio::any_io_executor executor_;
  const std::filesystem::path path_;
  Logger log_;
  std::size_t waiting_ = 0;
  bool is_failing_ = false;
  SqliteConnection file_;  // Only the thread uses these two.
  bool is_open_ = false;
  asio::thread_pool thread_{1};  // Last, so that it is joined first.
};

}  // namespace dockherd::agent
