#include "agent/store/local_store.hpp"

#include "agent/store/label_migration.hpp"
#include "base/backoff.hpp"
#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds first_open_delay{10}, max_open_delay{500};
constexpr std::chrono::seconds label_removal_retry_interval{5}, opening_timeout{60};

}  // namespace

LocalStore::LocalStore(Herd& herd, const Daemons& daemons, Database* database)
    : herd_(herd), daemons_(daemons), database_(database) {
  if (database == nullptr) return;
  opening_ = std::make_shared<SharedEnd>(herd.tasks.executor());
  herd.tasks.spawn("local store", open());
}

/// Only the first start has to wait for the daemon. Later ones still look for labels if it is up,
/// because an older release may have run in between.
asio::awaitable<void> LocalStore::open() {
  LabelMigration migration(*database_, daemons_);
  const bool has_imported = co_await migration.has_imported();
  const bool needs_daemon = !has_imported || !has_database();
  for (Backoff backoff(first_open_delay, max_open_delay);;) {
    co_await herd_.clock.sleep_for(backoff.next());
    if (!herd_.own_status().daemon_up) {
      if (herd_.daemon_asked() && !needs_daemon) break;
      continue;
    }
    auto attempt = has_database() ? migration.import_labels() : migration.export_labels();
    const Result<void> done = co_await std::move(attempt);
    if (needs_daemon) note_outcome(done);
    if (done || !needs_daemon) break;
    std::exchange(opening_, std::make_shared<SharedEnd>(herd_.tasks.executor()))->come();
  }
  std::exchange(opening_, nullptr)->come();
  if (!has_database()) herd_.log->info("the records are in labels now, ready for a downgrade");
  while (has_database()) {
    if (auto removed = co_await migration.remove_duplicates(); removed) break;
    co_await herd_.clock.sleep_for(label_removal_retry_interval);
  }
}

void LocalStore::note_outcome(const Result<void>& outcome) {
  if (!outcome && failure_.empty())
    herd_.log->error("this host cannot store records error={}",
                     loggable(outcome.error().message, 512));
  failure_ = outcome ? "" : outcome.error().message;
}

bool LocalStore::uses_label(const LocalKind& kind) const {
  return kind.label != nullptr && (kind.is_public || !has_database());
}

asio::awaitable<Result<std::vector<LocalEntry>>> LocalStore::load(const LocalKind& kind,
                                                                  int max_tries) {
  for (int tries = 0; opening_; ++tries) {
    if (max_tries > 0 && tries == max_tries) co_return Error(errc::internal, failure_);
    co_await SharedEnd::wait(opening_);
  }
  for (int tries = 1; has_database(); ++tries) {
    auto entries = co_await database_->list(kind.prefix);
    if (entries || tries == max_tries) co_return entries;
    note_outcome(entries.error());
    co_await herd_.clock.sleep_for(max_open_delay);
  }
  if (!uses_label(kind)) co_return std::vector<LocalEntry>();
  const LabelStore labels(daemons_, kind);
  co_return co_await labels.load(max_tries);
}

asio::awaitable<Result<void>> LocalStore::commit(std::string name,
                                                 std::optional<std::string> text) {
  for (const TimePoint deadline = herd_.clock.now() + opening_timeout; opening_;) {
    co_await with_deadline(herd_.clock, SharedEnd::wait(opening_), deadline);
    if (opening_ && herd_.clock.now() >= deadline)
      co_return Error(errc::daemon_down, "its agent is waiting for Docker, to migrate its records");
  }
  if (!has_database()) co_return Result<void>();
  LocalChanges changes;
  changes.emplace(std::move(name), std::move(text));
  Result<void> done = co_await database_->write(std::move(changes));
  note_outcome(done);
  co_return done;
}

asio::awaitable<Result<void>> LocalStore::write(const LocalKind& kind, std::string name,
                                                json value) {
  Result<void> done = co_await commit(name, dump_json(value));
  const LabelStore labels(daemons_, kind);
  if (done && uses_label(kind)) done = co_await labels.write(name, std::move(value));
  co_return done;
}

/// The label goes first, because the next start would import it again.
asio::awaitable<Result<void>> LocalStore::remove(const LocalKind& kind, std::string name) {
  const LabelStore labels(daemons_, kind);
  Result<void> done;
  if (uses_label(kind)) done = co_await labels.remove(name);
  if (done) done = co_await commit(name, std::nullopt);
  co_return done;
}

asio::awaitable<bool> LocalStore::was_pruned(const LocalKind& kind, std::string name) {
  if (has_database()) co_return false;
  const LabelStore labels(daemons_, kind);
  co_return co_await labels.is_missing(std::move(name));
}

std::vector<std::string> LocalStore::damaged_files() const {
  return has_database() ? database_->damaged_files() : std::vector<std::string>();
}

asio::awaitable<Result<void>> LocalStore::write_conflict(std::string name, json record) {
  if (database_ == nullptr) co_return Result<void>();
  std::string text = record.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
  Result<void> done = co_await database_->write_conflict(std::move(name), std::move(text));
  note_outcome(done);
  co_return done;
}

std::vector<std::string> LocalStore::conflict_files() const {
  return database_ != nullptr ? database_->conflict_files() : std::vector<std::string>();
}

}  // namespace dockherd::agent
