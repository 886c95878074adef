#include "agent/controllers/standby/backups.hpp"

#include "agent/controllers/standby/repository_upkeep.hpp"
#include "agent/controllers/standby/volume_steps.hpp"
#include "base/counted.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::minutes max_backup_wait{1};
constexpr std::chrono::milliseconds backup_poll_interval{200};
constexpr std::chrono::seconds backups_look{1};

}  // namespace

Backups::Backups(Herd& herd, Store& store, VolumeBook& book, const Daemons& daemons,
                 const PrimaryGuard& guard, GroupFinder& finder, Replicator& replicator,
                 CopyHolder& copies, const Restic& restic, Webhook& webhook, ControlLoop& loop)
    : herd_(herd),
      store_(store),
      book_(book),
      daemons_(daemons),
      guard_(guard),
      finder_(finder),
      replicator_(replicator),
      copies_(copies),
      restic_(restic),
      webhook_(webhook),
      loop_(loop) {
  loop.add("backups", [this] { return reconcile(); }).woken_by(book.changed);
}

/// One after the other, the longest due first: each may need the room for a copy.
std::optional<Duration> Backups::reconcile() {
  GroupVersion next;
  std::int64_t earliest = wall_seconds(herd_) + 1;
  std::optional<Duration> again;
  for (const auto& [key, group] : book_.all()) {
    if (group->primary != herd_.settings.hostname || group->wanted.backup.empty()) continue;
    again = backups_look;
    const std::int64_t due = next_backup_attempt(*group, group->wanted);
    if (due != 0 && due < earliest && guard_.is_ready(*group) && !guard_.is_suspended(*group) &&
        group->moving_to.empty() && !is_under_way(*group) && loop_.is_free("backup/" + group->id)) {
      earliest = due;
      next = group;
    }
  }
  if (next && scheduled_under_way_ == 0 && herd_.own_status().daemon_up && !herd_.stopping)
    loop_.begin("backup/" + next->id, back_up_on_schedule(next), std::chrono::minutes(1));
  return again;
}

std::string Backups::problem(const KnownGroup& group) const {
  if (group.wanted.backup.empty()) return "";
  const auto repository = restic_.repository_of(group.wanted.secret);
  return repository ? "" : repository.error().message;
}

asio::awaitable<Result<void>> Backups::back_up_on_schedule(GroupVersion group) {
  const Counted counted(scheduled_under_way_);
  const std::int64_t began = wall_seconds(herd_);
  MoveProgress progress;
  const auto saved = co_await run(group, group->wanted.secret, true, progress);
  const std::string error = saved ? find_text(*saved, "warning") : saved.error().message;
  if (!error.empty()) {
    const std::string text = "the backup of the volume " + group->names() +
                             (saved ? " is made, but " : " has failed: ") + error;
    herd_.log->warn("{}", loggable(text, 1'000));
    const json details{{"volumes", volume_names(*group)}, {"host", group->primary}};
    if (error != group->backup.error) webhook_.tell("backup-failed", text, details);
  }
  const VolumeBook::Edit edit = [&](VolumeGroup& next) {
    next.backup.attempted = saved ? began : wall_seconds(herd_);
    next.backup.error = shortened(error, 1'000);
    if (saved) next.backup.succeeded = began;
    if (saved) next.backup.snapshot = find_text(*saved, "snapshot");
    return Result<void>();
  };
  co_return co_await book_.change(group, edit);
}

asio::awaitable<Result<json>> Backups::back_up(std::string volume, std::string secret,
                                               std::string user, MoveProgress& progress) {
  const auto pinned = co_await finder_.pin(volume);
  if (!pinned) co_return pinned.error();
  // A scheduled backup may have started just now.
  for (const TimePoint deadline = herd_.clock.now() + max_backup_wait;
       is_under_way(*pinned->group) && herd_.clock.now() < deadline;) {
    progress.step = "waiting for another backup";
    co_await herd_.clock.sleep_for(backup_poll_interval);
  }
  const GroupVersion group = book_.find(pinned->group->key());
  if (group == nullptr || group->id != pinned->group->id || group->epoch != pinned->group->epoch)
    co_return Error(errc::declined,
                    "the volume " + volume + " was moved or removed in the meantime");
  if (auto may = check_owner(*group, user); !may) co_return may.error();
  if (secret.empty()) secret = group->wanted.secret;
  auto saved = co_await run(group, secret, false, progress);
  if (saved) (*saved)["volumes"] = volume_names(*group);
  co_return saved;
}

asio::awaitable<Result<json>> Backups::run(GroupVersion group, std::string secret,
                                           bool is_scheduled, MoveProgress& progress) {
  if (const auto repository = restic_.repository_of(secret); !repository)
    co_return repository.error();
  for (const std::string& name : volume_names(*group)) {
    if (const auto restore = book_.unfinished_restore_of(name))
      co_return Error(errc::declined, restore->why);
  }
  if (!under_way_.insert(group->id).second)
    co_return Error(errc::busy, "a backup of the volume " + group->names() + " is under way");
  const auto standby = std::ranges::find_if(group->standbys, [this](const StandbyHost& each) {
    return each.is_whole && !each.is_late && working_host(daemons_, each.host);
  });
  progress.step = "taking a consistent copy";
  Result<void> is_current = Error();
  if (standby != group->standbys.end())
    is_current = co_await replicator_.round(group->key(), standby->host, progress.bytes);
  Result<json> saved = json();
  if (is_current) {
    progress.step = "restic reads the copy on " + standby->host;
    json question = reference_to(*group);
    question.update({{"secret", secret}, {"scheduled", is_scheduled}});
    auto begun = co_await ask_about_volume(herd_, standby->host, "save-copy", std::move(question),
                                           longest_volume_step);
    saved = co_await result_of_operation(herd_, std::move(begun));
  } else {
    saved = co_await save_own_copy(group, secret, is_scheduled, progress);
  }
  under_way_.erase(group->id);
  if (saved)
    herd_.log->info("backed up volume={} snapshot={}", group->names(),
                    find_text(*saved, "snapshot"));
  co_return saved;
}

asio::awaitable<Result<json>> Backups::save_own_copy(GroupVersion group, std::string secret,
                                                     bool is_scheduled, MoveProgress& progress) {
  const auto hold = copies_.hold(group->id);
  auto done = co_await copies_.create_anew(group);
  if (done) done = co_await replicator_.round(group->key(), group->primary, progress.bytes);
  replicator_.end_session(*group, group->primary);
  if (!done) co_return done.error();
  progress.step = "restic reads the copy";
  co_return co_await save_copy(group, secret, is_scheduled);
}

asio::awaitable<Result<json>> Backups::save_copy(GroupVersion group, std::string secret,
                                                 bool is_scheduled) {
  const auto hold = copies_.hold(group->id);
  const auto restic = std::make_shared<Restic>(restic_);
  auto done = co_await restic->open(secret, group->copy_volume());
  RepositoryUpkeep upkeep(herd_, store_, *restic);
  if (done) done = co_await upkeep.create_if_missing();
  if (done) done = co_await restic->tool().tell("copy-open " + copy_mount);
  if (!done) co_return done.error();
  // A failover does not wait for restic.
  const auto reader = copies_.end_at_promotion(group->id, [restic] { restic->tool().close(); });
  const auto state = co_await restic->tool().ask("copy-hold");
  if (!state) co_return state.error();
  if (state->number("moment") == 0 || state->number("is_closed") != 0)
    co_return Error(errc::declined, "it has no complete copy");
  const auto output =
      co_await restic->run(backup_command(*group, herd_.settings.herd, is_scheduled));
  if (!output) co_return output.error();
  json saved{{"snapshot", snapshot_in(*output)}};
  if (!is_scheduled) co_return saved;
  co_await restic->tool().tell("copy-open " + copy_mount);  // Lets the rounds be applied again.
  const std::string forget = forget_command(*group, herd_.settings.herd);
  // In a damaged repository, the old snapshots may be the only ones that can be restored.
  if (const auto sound = co_await upkeep.maintain(!forget.empty()); !sound) {
    saved["warning"] = sound.error().message;
  } else if (!forget.empty()) {
    if (const auto forgotten = co_await upkeep.remove(forget); !forgotten)
      saved["warning"] = "old snapshots are not removed: " + forgotten.error().message;
  }
  co_return saved;
}

}  // namespace dockherd::agent
