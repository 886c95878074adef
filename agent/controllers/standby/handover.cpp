#include "agent/controllers/standby/handover.hpp"

#include <algorithm>

#include "agent/controllers/standby/failover_plan.hpp"
#include "agent/controllers/standby/volume_steps.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds moves_look{500}, successor_look_interval{100};
constexpr std::chrono::minutes longest_takeover{2};
constexpr std::chrono::seconds successor_lost_after{15};

/// As MoveStatus has it.
std::string id_of_move(const MoveRecord& record) {
  return record.id.empty() ? "volume:" + record.volumes.front() : record.id;
}

/// The standbys whose copies may have writes that `successor` does not get from this host.
std::set<std::string> possibly_newer(const PrimaryGuard& guard, const VolumeGroup& group,
                                     const std::string& successor) {
  std::set<std::string> hosts = guard.unseen_standbys(group);
  hosts.erase(successor);
  hosts.merge(recorded_as_unseen(group, successor));
  return hosts;
}

}  // namespace

Handover::Handover(Herd& herd, VolumeBook& book, const Daemons& daemons, PrimaryGuard& guard,
                   GroupFinder& finder, Replicator& replicator, const Mover& mover,
                   ControlLoop& loop)
    : herd_(herd),
      book_(book),
      daemons_(daemons),
      guard_(guard),
      finder_(finder),
      replicator_(replicator),
      mover_(mover),
      loop_(loop) {
  loop.add("moving volumes", [this] { return reconcile(); }).woken_by(book.changed);
}

std::optional<Duration> Handover::reconcile() {
  std::optional<Duration> again;
  for (const auto& [key, group] : book_.all()) {
    if (group->primary != herd_.settings.hostname || group->moving_to.empty()) continue;
    again = moves_look;
    if (guard_.is_confirmed(*group) && mover_.has_recovered() && !mover_.is_busy(group->move))
      loop_.begin("move/" + group->id, forget_move(group), std::chrono::seconds(1));
  }
  return again;
}

/// After a rollback. The target's copy may have been used up, so it is made anew.
asio::awaitable<Result<void>> Handover::forget_move(GroupVersion group) {
  bool is_used_up = false, is_silent = false;
  if (group->standby_on(group->moving_to) != nullptr) {
    json question = reference_to(*group);
    question["fresh"] = true;
    const auto copy = co_await ask_about_volume(herd_, group->moving_to, "copy",
                                                std::move(question), longest_volume_step);
    is_silent = !copy;
    is_used_up = copy && member_at(*copy, {"is_closed"}) == true;
  }
  const VolumeBook::Edit edit = [&](VolumeGroup& next) {
    if (mover_.is_busy(next.move)) return Result<void>();
    if (is_silent) replicator_.drop(*group, group->moving_to, next);
    std::erase_if(next.standbys, [&](const StandbyHost& each) {
      return is_used_up && each.host == next.moving_to;
    });
    next.moving_to = next.move = "";
    return Result<void>();
  };
  co_return co_await book_.change(group, edit);
}

std::vector<GroupVersion> Handover::groups_with(const std::vector<std::string>& volumes) const {
  std::vector<GroupVersion> groups;
  for (const std::string& volume : volumes) {
    const GroupVersion group = book_.with_volume(volume);
    if (group != nullptr && group->primary == herd_.settings.hostname &&
        !std::ranges::contains(groups, group))
      groups.push_back(group);
  }
  return groups;
}

std::set<std::string> Handover::hosts_with_copy(const std::vector<std::string>& volumes) const {
  std::set<std::string> hosts;
  const std::vector<GroupVersion> groups = groups_with(volumes);
  if (groups.size() != 1) return hosts;
  for (const StandbyHost& standby : groups.front()->standbys) {
    if (standby.is_whole) hosts.insert(standby.host);
  }
  return hosts;
}

asio::awaitable<Result<bool>> Handover::begin_move(const MoveRecord& record) {
  if (auto obstacle = book_.obstacle_to(record.volumes); obstacle && !obstacle->passes)
    co_return Error(errc::declined, obstacle->why);
  const std::vector<GroupVersion> groups = groups_with(record.volumes);
  if (groups.empty()) co_return false;
  if (!working_host(daemons_, record.to))
    co_return Error(errc::declined,
                    record.to + " has an agent that is too old for standbys and backups");
  for (const GroupVersion& group : groups) {
    const auto pinned = co_await finder_.pin(group->volumes.begin()->first);
    if (!pinned) co_return pinned.error();
    const VolumeBook::Edit edit = [&record](VolumeGroup& next) -> Result<void> {
      if (next.former_on(record.to))
        return Error(errc::declined,
                     record.to + " has not yet set aside its data from before a failover");
      // Those that stay get a record of their own.
      const auto stays = [&](const auto& each) {
        return !std::ranges::contains(record.volumes, each.first);
      };
      if (next.is_being_taken_over() && std::ranges::any_of(next.volumes, stays))
        return Error(errc::declined, "the volume " + next.names() + " is still failing over to " +
                                         next.primary + ": see dockherd volume ls");
      std::erase_if(next.volumes, stays);
      next.moving_to = record.to;
      next.move = id_of_move(record);
      return {};
    };
    if (auto done = co_await book_.change(group, edit); !done) co_return done.error();
  }
  // A task's anonymous volumes move, too, and are in no copy.
  const std::vector<GroupVersion> moving = groups_with(record.volumes);
  co_return hosts_with_copy(record.volumes).contains(record.to) &&
      moving.front()->volumes.size() == record.volumes.size();
}

asio::awaitable<Result<void>> Handover::update_copy(const MoveRecord& record,
                                                    MoveProgress& progress) {
  const std::vector<GroupVersion> groups = groups_with(record.volumes);
  if (groups.empty()) co_return Error(errc::declined, "its volumes have failed over");
  co_return co_await replicator_.round(groups.front()->key(), record.to, progress.bytes);
}

asio::awaitable<Result<void>> Handover::use_copy(const MoveRecord& record) {
  const std::vector<GroupVersion> groups = groups_with(record.volumes);
  if (groups.empty()) co_return Error(errc::declined, "its volumes have failed over");
  replicator_.end_session(*groups.front(), record.to);
  const auto used = co_await ask_about_volume(herd_, record.to, "use-copy",
                                              reference_to(*groups.front()), longest_volume_step);
  if (!used) co_return used.error();
  co_return Result<void>();
}

asio::awaitable<Result<void>> Handover::finish_move(const MoveRecord& record) {
  // A new agent must not empty volumes whose record it has not heard of.
  for (const std::string& volume : record.volumes) {
    if (!guard_.is_loaded() || guard_.awaits_record_of(volume))
      co_return Error(errc::not_sent, "the record of the volume " + volume + " is not known yet");
  }
  for (const GroupVersion& group : groups_with(record.volumes)) {
    const VolumeBook::Edit edit = [&](VolumeGroup& next) {
      pass_over(next, possibly_newer(guard_, next, record.to), wall_seconds(herd_));
      replicator_.note_last_rounds(*group, next);
      next.give_to(record.to);
      return Result<void>();
    };
    if (auto done = co_await book_.change(group, edit); !done) co_return done;
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> Handover::switch_over(std::string volume, std::string to,
                                                    MoveProgress& progress) {
  const auto pinned = co_await finder_.pin(volume);
  if (!pinned) co_return pinned.error();
  GroupVersion group = pinned->group;
  if (!working_host(daemons_, to) || to == group->primary || group->former_on(to))
    co_return Error(errc::declined, to + " cannot take the volume " + group->names());
  if (!group->moving_to.empty())
    co_return Error(errc::declined, "it is moving to " + group->moving_to);
  const auto need = co_await replicator_.need_standby(group, to);
  if (!need) co_return need.error();
  progress.step = "copying while its containers run";
  const std::int64_t began = wall_seconds(herd_);
  auto done = co_await replicator_.round(group->key(), to, progress.bytes);
  if (!done) co_return done;
  if (replicator_.report(*group, to).lacks_images) progress.step = "copying the images";
  if (done = co_await replicator_.prepare(group, to); !done) co_return of_host(to, done.error());
  // Retirement knows a start during the handover by its second, which must not be an earlier
  // start's.
  while (wall_seconds(herd_) == began) co_await herd_.clock.sleep_for(successor_look_interval);
  const std::int64_t since = wall_seconds(herd_);
  const auto suspension = guard_.suspend(*group, "is being handed over to " + to);
  if (!suspension) co_return Error(errc::busy, "the volume " + group->names() + " is busy");
  progress.step = "stopping its containers";
  const TimePoint stopped = herd_.clock.now();
  done = co_await finder_.survey();
  if (done) done = co_await guard_.stop_containers(group);
  progress.step = "copying the last changes";
  if (done) done = co_await replicator_.round(group->key(), to, progress.bytes);
  const VolumeBook::Edit edit = [&](VolumeGroup& next) -> Result<void> {
    if (volume_names(next) != volume_names(*group) || !next.standby_on(to))
      return Error(errc::declined, "its containers have other volumes now");
    replicator_.note_last_rounds(*group, next);
    fail_over(next, {to, {}, false, possibly_newer(guard_, next, to)}, true, since);
    return {};
  };
  if (!done) co_return done;
  // The write may count although it fails, so the containers wait until the record's hosts tell.
  guard_.doubt(*group);
  done = co_await book_.change(group, edit);
  group = book_.find(group->key());
  if (!done && (group == nullptr || group->primary != to)) co_return done;
  progress.step = "starting on " + to;
  if (group != nullptr) done = co_await wait_for_takeover(group);
  progress.downtime = herd_.clock.now() - stopped;
  co_return done;
}

asio::awaitable<Result<void>> Handover::wait_for_takeover(GroupVersion group) {
  TimePoint last_seen = herd_.clock.now();
  for (const TimePoint deadline = last_seen + longest_takeover;;) {
    const GroupVersion now = book_.find(group->key());
    // The new primary drops the record of a volume without a standby when it has taken over.
    if (now == nullptr || now->epoch != group->epoch ||
        (!now->is_promoting && !now->needs_home && !now->former_on(herd_.settings.hostname)))
      co_return Result<void>();
    if (working_host(daemons_, group->primary)) last_seen = herd_.clock.now();
    if (herd_.clock.now() > last_seen + successor_lost_after)
      co_return Error(errc::peer_lost,
                      group->primary + " was lost while it took over: see dockherd volume ls");
    if (herd_.clock.now() > deadline)
      co_return Error(errc::timeout,
                      group->primary + " has not taken over yet: see dockherd volume ls");
    co_await herd_.clock.sleep_for(successor_look_interval);
  }
}

}  // namespace dockherd::agent
