#include "agent/controllers/standby/repository_upkeep.hpp"

#include "base/hex.hpp"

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

}  // namespace

bool RepositoryStatus::is_due(std::int64_t now) const {
  const auto age = std::chrono::abs(std::chrono::seconds(now - maintained));
  if (!claim.empty()) return age >= unfinished_upkeep_interval;
  return age >= (error.empty() ? upkeep_interval : upkeep_retry_interval);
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
  const json own{{"agent", herd_.self().hex()}, {"claim", hex_of(herd_.random())}};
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

asio::awaitable<Result<void>> RepositoryUpkeep::run(std::string command) {
  const auto output = co_await restic_.run("restic " + command + " --quiet");
  if (output) co_return Result<void>();
  co_return Error(errc::docker_refused,
                  "the repository's " + command + " failed: " + output.error().message);
}

/// A prune could make a damaged repository worse. So a host prunes only after its own check has
/// passed: another host's check may still be running, or may have been interrupted.
asio::awaitable<Result<void>> RepositoryUpkeep::maintain(bool prunes) {
  const std::string key = "repository/" + id_ + (prunes ? "-prune" : "-check");
  const std::string claim = hex_of(herd_.random());
  const std::int64_t now = wall_seconds(herd_);
  RepositoryStatus status;
  const RecordEdit take_turn = [&](json& body) {
    const auto stored = struct_from<RepositoryStatus>(body, key);
    status = stored ? *stored : RepositoryStatus();
    if (status.is_due(now)) status = {now, claim, status.error};
    body = status;
    return Result<void>();
  };
  if (auto done = co_await store_.change(key, take_turn); !done) co_return done;
  if (status.claim == claim) {
    Result<void> done = co_await run("check");
    if (done && prunes) done = co_await run("prune");
    status = {now, "", done ? "" : done.error().message};
    const RecordEdit report = [&status](json& body) {
      body = status;
      return Result<void>();
    };
    co_await store_.change(key, report);
  }
  if (status.error.empty()) co_return Result<void>();
  co_return Error(errc::docker_refused, status.error);
}

}  // namespace dockherd::agent
