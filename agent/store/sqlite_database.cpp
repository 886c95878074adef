#include "agent/store/sqlite_database.hpp"

#include <unistd.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>

namespace dockherd::agent {

Result<std::unique_ptr<SqliteDatabase>> SqliteDatabase::open(const asio::any_io_executor& executor,
                                                             const StateDirectory& directory,
                                                             const HerdIdentity& herd,
                                                             const Logger& log) {
  if (directory.is_downgrading() && !directory.has_database())
    return std::unique_ptr<SqliteDatabase>();
  auto file = directory.open(herd, log);
  if (file) return std::make_unique<SqliteDatabase>(executor, directory, std::move(*file));
  if (directory.has_database()) return file.error();
  log->error("no database can be created, so records stay in labels error={}",
             file.error().message);
  return std::unique_ptr<SqliteDatabase>();
}

SqliteDatabase::SqliteDatabase(asio::any_io_executor executor, StateDirectory directory,
                               SqliteFile file)
    : executor_(std::move(executor)),
      directory_(std::move(directory)),
      is_downgrading_(directory_.is_downgrading()),
      had_damage_(!directory_.damaged_files().empty()),
      had_conflicts_(!directory_.conflict_files().empty()),
      file_(std::move(file)) {}

void SqliteDatabase::submit(std::shared_ptr<Call> call, std::function<Result<void>(Call&)> work) {
  asio::post(thread_, [this, call = std::move(call), work = std::move(work),
                       loop = asio::make_work_guard(executor_)]() mutable {
    call->outcome = work(*call);
    is_damaged_ = file_.is_damaged();
    asio::post(loop.get_executor(), [this, ended = std::move(call)] {
      ended->has_ended = true;
      ended->end.come();
      if (ended == committing_) commit_next();
    });
  });
}

asio::awaitable<Result<void>> SqliteDatabase::outcome_of(std::shared_ptr<Call> call) {
  const std::shared_ptr<SharedEnd> end(call, &call->end);
  // A cancelled wait returns early, and the next one throws.
  while (!call->has_ended) co_await SharedEnd::wait(end);
  co_return call->outcome;
}

void SqliteDatabase::commit_next() {
  committing_ = std::exchange(next_commit_, nullptr);
  if (!committing_) return;
  submit(committing_, [this](Call& call) {
    const Result<void> is_there = directory_.restore_if_deleted(file_);
    return is_there ? file_.write(call.changes) : is_there;
  });
  asio::post(thread_, [this] { file_.reserve_space(); });
}

asio::awaitable<Result<void>> SqliteDatabase::write(LocalChanges changes) {
  if (!next_commit_) next_commit_ = std::make_shared<Call>(executor_);
  const std::shared_ptr<Call> call = next_commit_;
  for (auto& [name, text] : changes) call->changes[name] = std::move(text);
  if (!committing_) commit_next();
  co_return co_await outcome_of(call);
}

asio::awaitable<Result<std::vector<LocalEntry>>> SqliteDatabase::list(std::string prefix) {
  const auto call = std::make_shared<Call>(executor_);
  submit(call, [this, prefix](Call& own) {
    return file_.read(prefix, [&own](LocalEntry each) { own.entries.push_back(std::move(each)); });
  });
  if (auto done = co_await outcome_of(call); !done) co_return done.error();
  co_return std::move(call->entries);
}

asio::awaitable<Result<void>> SqliteDatabase::retire() {
  const auto call = std::make_shared<Call>(executor_);
  submit(call, [this](Call&) {
    ::sync();  // Docker does not sync the directory of a new volume.
    Result<void> done = directory_.set_aside("before-downgrade");
    if (done) file_.close();
    return done;
  });
  co_return co_await outcome_of(call);
}

void SqliteDatabase::flush_file_system() {
  if (is_flush_queued_.exchange(true)) return;
  asio::post(flush_thread_, [this] {
    is_flush_queued_ = false;
    directory_.flush_file_system();
  });
}

void SqliteDatabase::restore_if_deleted() {
  if (!is_downgrading_ && !committing_)
    asio::post(thread_, [this] { directory_.restore_if_deleted(file_); });
}

std::vector<std::string> SqliteDatabase::damaged_files() const {
  return had_damage_ ? directory_.damaged_files() : std::vector<std::string>();
}

asio::awaitable<Result<void>> SqliteDatabase::write_conflict(std::string name, std::string text) {
  had_conflicts_ = true;
  const auto call = std::make_shared<Call>(executor_);
  submit(call, [this, name, text](Call&) { return directory_.write_conflict(name, text); });
  co_return co_await outcome_of(call);
}

std::vector<std::string> SqliteDatabase::conflict_files() const {
  return had_conflicts_ ? directory_.conflict_files() : std::vector<std::string>();
}

}  // namespace dockherd::agent
