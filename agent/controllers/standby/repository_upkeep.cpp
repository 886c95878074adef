#include "agent/controllers/standby/repository_upkeep.hpp"

namespace dockherd::agent {

namespace {

/// Less than a day, so that daily backups do not skip every other time.
constexpr std::chrono::hours upkeep_interval{20};
/// Longer than a check waits for restic's lock. While it has the lock, no other backup can end.
constexpr std::chrono::hours unfinished_upkeep_interval{1};
constexpr std::chrono::minutes upkeep_retry_interval{10}, max_init_time{5};
constexpr std::chrono::seconds init_lock_poll_interval{1};
/// One for all repositories, as two addresses may lead to the same one.
constexpr const char* init_lock_key = "repository/init";

/// A record that is missing or unreadable counts as one of a repository that was never checked.
RepositoryStatus repository_status_in(const json& body) {
  const auto stored = struct_from<RepositoryStatus>(body, "repository");
  return stored ? *stored : RepositoryStatus();
}

}  // namespace

bool RepositoryStatus::is_due(std::int64_t now) const {
  const auto age = std::chrono::abs(std::chrono::seconds(now - maintained));
  if (!claim.empty()) return age >= unfinished_upkeep_interval;
  return age >= (error.empty() ? upkeep_interval : upkeep_retry_interval);
}

bool RepositoryStatus::allows_removal(const std::string& own_claim) const {
  return error.empty() || claim == own_claim;
}

void RepositoryStatus::end_attempt(const std::string& own_claim, std::int64_t now,
                                   const std::string& found) {
  if (!found.empty() || claim == own_claim) *this = {now, "", found};
}

asio::awaitable<Result<void>> RepositoryUpkeep::read_id() {
  const auto config = co_await restic_.run("restic cat config --no-lock --quiet");
  if (!config) co_return config.error();
  id_ = find_text(json_or_null(*config), "id").substr(0, 16);
  co_return Result<void>();
}

/// A lock is taken over when its agent has gone, or has held it for too long.
asio::awaitable<Result<void>> RepositoryUpkeep::lock(std::string key, json own) {
  json holder;
  TimePoint held_since;
  const RecordEdit acquire = [&](json& body) -> Result<void> {
    if (std::exchange(holder, body) != body) held_since = herd_.clock.now();
    const bool is_alive = std::ranges::any_of(herd_.nodes.nodes(), [&body](const auto& node) {
      return node.first.hex() == find_text(body, "agent");
    });
    if (body != own && is_alive && herd_.clock.now() - held_since < max_init_time)
      return Error(errc::busy, "another host is creating a repository");
    body = own;
    return {};
  };
  for (const TimePoint deadline = herd_.clock.now() + 2 * max_init_time;;) {
    auto done = co_await store_.change(key, acquire);
    if (done || done.error().code != errc::busy || herd_.clock.now() > deadline) co_return done;
    co_await herd_.clock.sleep_for(init_lock_poll_interval);
  }
}

/// `init` refuses a repository that exists, so a wrong password does no harm.
asio::awaitable<Result<void>> RepositoryUpkeep::initialize() {
  // restic before 0.14, as in Ubuntu 22.04, reads only version 1, and does not know the option.
  const std::string version = co_await restic_.option_if_known("init", "--repository-version=1");
  if (const auto created = co_await restic_.run("restic init" + version); created)
    herd_.log->info("a repository for backups was created");
  co_return co_await read_id();
}

asio::awaitable<Result<void>> RepositoryUpkeep::create_if_missing() {
  Result<void> done = co_await read_id();
  if (done || done.error().code != errc::docker_refused) co_return done;
  const json own{{"agent", herd_.self().hex()}, {"claim", claim_}};
  done = co_await lock(init_lock_key, own);
  if (!done) co_return done;
  done = co_await initialize();
  const RecordEdit release = [&own](json& body) {
    if (body == own) body = json();
    return Result<void>();
  };
  co_await store_.change(init_lock_key, release);
  co_return done;
}

std::string RepositoryUpkeep::status_key(bool prunes) const {
  return "repository/" + id_ + (prunes ? "-prune" : "-check");
}

asio::awaitable<Result<void>> RepositoryUpkeep::remove(std::string command) {
  const Restic::Precondition has_not_failed = [this]() -> Result<void> {
    const auto status = store_.read<RepositoryStatus>(status_key(true));
    if (!status) return status.error();
    if (!status->allows_removal(claim_)) return Error(errc::docker_refused, status->error);
    return {};
  };
  const auto output = co_await restic_.run(std::move(command), has_not_failed);
  if (!output) co_return output.error();
  co_return Result<void>();
}

asio::awaitable<Result<void>> RepositoryUpkeep::record(bool prunes, std::string found) {
  const std::int64_t now = wall_seconds(herd_);
  const RecordEdit end_attempt = [&](json& body) {
    RepositoryStatus status = repository_status_in(body);
    status.end_attempt(claim_, now, found);
    body = status;
    return Result<void>();
  };
  co_return co_await store_.change(status_key(prunes), end_attempt);
}

/// A prune could make a damaged repository worse. So a host prunes only after its own check has
/// passed: another host's check may still be running, or may have been interrupted.
asio::awaitable<Result<void>> RepositoryUpkeep::check_and_prune(bool prunes) {
  std::string found;
  if (const auto checked = co_await restic_.run("restic check --quiet"); !checked) {
    found = "the repository's check failed: " + checked.error().message;
    // In both records, or the other volumes would not notice until their own next check.
    const auto recorded = co_await record(true, found);
    co_await record(false, found);
    if (!recorded) found += "; the other hosts do not know it yet: " + recorded.error().message;
    co_return Error(errc::docker_refused, found);
  }
  if (prunes) {
    if (const auto pruned = co_await remove("restic prune --quiet"); !pruned)
      found = "the repository's prune failed: " + pruned.error().message;
  }
  co_await record(prunes, found);
  if (!found.empty()) co_return Error(errc::docker_refused, found);
  co_return Result<void>();
}

asio::awaitable<Result<void>> RepositoryUpkeep::maintain(bool prunes) {
  const std::int64_t now = wall_seconds(herd_);
  RepositoryStatus status;
  const RecordEdit take_turn = [&](json& body) {
    status = repository_status_in(body);
    if (status.is_due(now)) status = {now, claim_, status.error};
    body = status;
    return Result<void>();
  };
  if (const auto taken = co_await store_.change(status_key(prunes), take_turn); !taken) {
    const std::string outcome = "the repository was not checked, and no snapshots were removed: ";
    co_return Error(taken.error().code, outcome + taken.error().message);
  }
  if (status.claim == claim_) co_return co_await check_and_prune(prunes);
  if (status.error.empty()) co_return Result<void>();
  co_return Error(errc::docker_refused, status.error);
}

}  // namespace dockherd::agent
