#include "agent/controllers/standby/restic.hpp"

#include "agent/controllers/services/secret.hpp"
#include "base/backoff.hpp"
#include "base/text.hpp"
#include "base/with_deadline.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::hours longest_restic_run{48};
/// restic repeats a call to a repository that does not answer for a quarter of an hour.
constexpr std::chrono::minutes longest_restic_look{2};
/// A lock whose restic has been killed is stale after half an hour.
constexpr std::chrono::minutes longest_lock_wait{35};
constexpr std::int64_t program_not_found = 127;

}  // namespace

Result<Repository> Restic::repository_of(const std::string& secret) const {
  const auto stored = store_.read<StoredFile>(secrets_prefix + secret);
  if (!stored) return stored.error();
  if (stored->id.empty())
    return Error(errc::declined, "there is no secret " + secret +
                                     " with the lines RESTIC_REPOSITORY=… and RESTIC_PASSWORD=…");
  if (!herd_.is_admins(stored->owner))
    return Error(errc::declined, "the secret " + secret + " must belong to an admin");
  const auto text = trust::unseal(stored->sealed, keys_);
  if (!text) return Error(errc::declined, "the secret " + secret + ": " + text.error().message);
  return read_repository(*text, secret);
}

asio::awaitable<Result<void>> Restic::open(std::string secret, std::string volume) {
  const auto repository = repository_of(secret);
  if (!repository) co_return repository.error();
  repository_ = *repository;
  const auto tool = co_await tools_.with_host_programs(volume, repository_.folder);
  // It is not created: the storage that is to be mounted there may be missing.
  if (!tool && tool.error().message.contains("bind source path does not exist"))
    co_return Error(errc::declined, herd_.settings.hostname + " has no folder " +
                                        repository_.folder +
                                        " for the repository: create or mount it on each host");
  if (!tool) co_return tool.error();
  tool_ = *tool;
  // By its input, as `docker inspect` would show variables.
  auto variables = repository_.variables;
  variables["RESTIC_CACHE_DIR"] = (volume.empty() ? "/tmp" : copy_mount) + "/cache";
  Result<void> done;
  for (const auto& [name, value] : variables) {
    const std::string order = std::string("variable ").append(name).append("=").append(value);
    if (done) done = co_await tool_->tell(order);
  }
  co_return done;
}

asio::awaitable<Result<ToolAnswer>> Restic::run_once(std::string command) {
  const bool only_looks = command.find(" --no-lock") != command.npos;
  const TimePoint deadline =
      herd_.clock.now() + (only_looks ? Duration(longest_restic_look) : longest_restic_run);
  auto answer = co_await with_deadline(herd_.clock, tool_->ask("run " + command), deadline);
  if (!answer)
    co_return Error(errc::timeout, "restic timed out: check that the repository answers");
  co_return *std::move(answer);
}

asio::awaitable<Result<std::string>> Restic::run(std::string command, Precondition precondition) {
  const std::string& host = herd_.settings.hostname;
  Backoff backoff(std::chrono::seconds(2), std::chrono::minutes(2));
  for (const TimePoint deadline = herd_.clock.now() + longest_lock_wait;;) {
    if (const auto met = precondition ? precondition() : Result<void>(); !met)
      co_return met.error();
    auto answer = co_await run_once(command);
    if (!answer) co_return answer.error();
    const std::int64_t code = answer->number("exit");
    if (code == 0) co_return std::move(answer->output);
    if (code == program_not_found && answer->output.empty())
      co_return Error(errc::declined,
                      "restic is not installed on " + host + ": apt install restic");
    // Only newer ones have an exit code for that.
    const bool is_locked = answer->output.contains("already locked");
    if (!is_locked || herd_.clock.now() > deadline)
      co_return Error(errc::docker_refused,
                      "restic: " + restic_complaint(repository_.without_secrets(answer->output)));
    co_await herd_.clock.sleep_for(backoff.next() +
                                   std::chrono::milliseconds(herd_.random() % 2'000));
    co_await run_once("restic unlock");  // It removes stale locks only.
  }
}

asio::awaitable<std::string> Restic::option_if_known(std::string command, std::string option) {
  const auto help = co_await run("restic " + command + " " + option + " --help");
  if (!help) co_return std::string();
  co_return " " + option;
}

asio::awaitable<Result<Snapshots>> Restic::snapshots() {
  const auto output = co_await run("restic snapshots --json --no-lock");
  // Older ones say no more than that its config cannot be opened.
  if (!output && (output.error().message.contains("repository does not exist") ||
                  output.error().message.contains("/repository/config: no such file")))
    co_return Snapshots();
  if (!output) co_return output.error();
  co_return Snapshots(read_snapshots(*output));
}

}  // namespace dockherd::agent
