#include "agent/history/history_database.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>

#include "agent/history/event_table.hpp"
#include "agent/history/log_table.hpp"
#include "agent/history/usage_table.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_waiting_calls = 512;

/// The tables' own limits add up to less than these 90 MB.
constexpr const char* history_settings = R"sql(
  PRAGMA locking_mode = EXCLUSIVE;
  PRAGMA page_size = 4096;
  PRAGMA max_page_count = 22000;
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = NORMAL;
  PRAGMA wal_autocheckpoint = 256;
  PRAGMA journal_size_limit = 2097152;
  PRAGMA temp_store = MEMORY;
  PRAGMA cache_size = -512;
)sql";

struct HistoryCall {
  explicit HistoryCall(const asio::any_io_executor& executor) : end(executor) {}

  Result<void> outcome;
  bool has_ended = false;
  SharedEnd end;
};

}  // namespace

Result<void> open_history(SqliteConnection& file, const std::filesystem::path& path) {
  Result<void> done = file.open(path);
  for (const char* sql : {history_settings, log_schema, usage_schema, event_schema}) {
    if (done) done = file.execute(sql);
  }
  return done;
}

Result<void> HistoryDatabase::run_on_thread(const Work<void>& work) {
  Result<void> done;
  for (int tries = 0; tries < 2; ++tries) {
    std::error_code ignored;
    is_open_ = is_open_ && std::filesystem::exists(path_, ignored);
    done = is_open_ ? Result<void>() : open_history(file_, path_);
    is_open_ = done.has_value();
    if (done) done = work(file_);
    if (!file_.is_damaged()) break;
    file_.close();
    is_open_ = false;
    std::filesystem::remove(path_, ignored);
    std::filesystem::remove(path_.string() + "-wal", ignored);
    asio::post(executor_, [this] { log_->warn("the history was damaged, and starts again"); });
  }
  return done;
}

asio::awaitable<Result<void>> HistoryDatabase::run(Work<void> work) {
  if (waiting_ == max_waiting_calls) co_return Error(errc::busy, "the history's disk is too slow");
  ++waiting_;
  const auto call = std::make_shared<HistoryCall>(executor_);
  asio::post(thread_, [this, own = call, work = std::move(work),
                       loop = asio::make_work_guard(executor_)]() mutable {
    own->outcome = run_on_thread(work);
    asio::post(loop.get_executor(), [this, ended = std::move(own)] {
      --waiting_;
      ended->has_ended = true;
      ended->end.come();
    });
  });
  const std::shared_ptr<SharedEnd> end(call, &call->end);
  // A cancelled wait returns early, and the next one throws.
  while (!call->has_ended) co_await SharedEnd::wait(end);
  co_return call->outcome;
}

asio::awaitable<void> HistoryDatabase::write(Work<void> work) {
  Work<void> as_a_whole = [work = std::move(work)](SqliteConnection& file) {
    return file.transaction([&] { return work(file); });
  };
  const Result<void> done = co_await run(std::move(as_a_whole));
  if (!std::exchange(is_failing_, !done) && !done)
    log_->warn("the history cannot be written error={}", loggable(done.error().message, 256));
}

}  // namespace dockherd::agent
