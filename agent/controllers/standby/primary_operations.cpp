// The part of PrimaryGuard that waits: for the store, the daemon and the helpers.
#include <fmt/format.h>

#include "agent/controllers/standby/failover_plan.hpp"
#include "agent/controllers/standby/primary_guard.hpp"
#include "agent/controllers/standby/volume_steps.hpp"
#include "base/parallel.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t stopped_at_once = 32;
constexpr std::chrono::seconds copy_report_timeout{15};

asio::awaitable<void> stop_mounter(HostDaemon own, std::string id, std::string call,
                                   std::shared_ptr<Result<void>> outcome) {
  const auto stopped = co_await own.tell(id, call);
  if (!stopped && stopped.error().docker_status != 404) *outcome = stopped;
}

}  // namespace

asio::awaitable<Result<void>> PrimaryGuard::store_note(Entry entry) {
  const KeyedMutex::Lock lock = co_await storing_.lock(entry->note.id);
  const PrimaryNote note = entry->note;
  if (note == entry->stored) co_return Result<void>();
  const std::int64_t last = digits_of(entry->stored_as.substr(entry->stored_as.rfind('-') + 1));
  const std::string name = fmt::format("dockherd-storage-primary-{}-{:012}", note.id, last + 1);
  // A write that has failed may have left a volume of that name, with an older note.
  auto done = co_await local_.remove(stored_primary_notes, name);
  if (done) done = co_await local_.write(stored_primary_notes, name, note);
  if (!done) co_return done;
  entry->stored = note;
  const std::string before = std::exchange(entry->stored_as, name);
  if (!before.empty()) co_await local_.remove(stored_primary_notes, before);
  co_return done;
}

asio::awaitable<Result<void>> PrimaryGuard::drop(Entry entry) {
  const KeyedMutex::Lock lock = co_await storing_.lock(entry->note.id);
  if (!entry->stored_as.empty()) {
    if (auto removed = co_await local_.remove(stored_primary_notes, entry->stored_as); !removed)
      co_return removed;
  }
  entry->stored = entry->note;
  guarded_.erase(entry->note.id);
  co_return Result<void>();
}

asio::awaitable<Result<void>> PrimaryGuard::renew(Entry entry, GroupVersion group) {
  const auto lease = std::chrono::duration_cast<std::chrono::seconds>(lease_wanted(*group));
  PrimaryNote& note = entry->note;
  if (lease.count() > 0) note.failover_after = lease.count();
  if (std::exchange(note.epoch, group->epoch) != group->epoch) {
    entry->forget_check();
    entry->copies.clear();
  }
  if (group->guards && herd_.own_status().daemon_up) {
    if (!entry->stored_as.empty()) {
      const bool was_pruned = co_await local_.was_pruned(stored_primary_notes, entry->stored_as);
      if (was_pruned) entry->stored = PrimaryNote();
    }
    co_await store_note(entry);  // A full disk must not end the lease.
  }
  const TimePoint began = herd_.clock.now();
  entry->lease.attempt(began, lease);
  const VolumeBook::Edit edit = [lease](VolumeGroup& now) {
    if (now.is_stamped()) ++now.stamped_renewals;
    ++now.renewals;
    now.failover_after = lease.count();
    return Result<void>();
  };
  if (auto done = co_await book_.change(group, edit); !done) co_return done;
  entry->lease.renewed(began, lease);
  entry->renewed = began;
  entry->confirmed = group->epoch;
  note.failover_after = lease.count();
  co_return Result<void>();
}

/// A sender that was killed has not thawed the containers.
asio::awaitable<Result<void>> PrimaryGuard::thaw(Entry entry) {
  const KeyedMutex::Lock lock = co_await freezing.lock(entry->note.key);
  auto done = co_await mounted_.catch_up();
  const std::string writers = join(mounted_.writers_of(entry->note.volumes), " ");
  if (done && !writers.empty()) {
    const auto tool = co_await tools_.on_volumes();
    if (!tool) co_return tool.error();
    done = co_await (*tool)->tell("thaw " + cgroups_mount + " " + writers);
  }
  if (done) entry->needs_thaw = false;
  co_return done;
}

/// A standby that does not answer now is asked again before its next round.
asio::awaitable<void> PrimaryGuard::ask_for_copies(GroupVersion group) {
  std::set<std::string> hosts;
  for (const StandbyHost& standby : group->standbys) hosts.insert(standby.host);
  json question = reference_to(*group);
  question.update({{"operation", "copy"}, {"fresh", true}});
  const auto answers =
      co_await ask_hosts(herd_, hosts, volume_step, std::move(question), copy_report_timeout);
  for (const auto& [host, answer] : answers) {
    if (const auto copy = struct_from<CopyReport>(answer ? *answer : json(), "a copy"))
      note_copy(*group, host, {copy->moment, copy->volumes});
  }
}

/// Leaves out volumes that lack their mark, or have only just joined the group.
asio::awaitable<Result<GroupStamps>> PrimaryGuard::read_stamps(Entry entry, GroupVersion group,
                                                               VolumeTool& tool) {
  GroupStamps stamps;
  for (const auto& [name, volume] : group->volumes) {
    const auto answer = co_await tool.ask("mark-of " + name);
    if (!answer) co_return answer.error();
    if (!volume.is_marked || answer->text("mark") != group->mark(group->epoch)) continue;
    stamps[name] = VolumeStamps::from_answer(answer->values);
    entry->latest_moment = std::max(entry->latest_moment, stamps[name].latest());
  }
  co_return stamps;
}

asio::awaitable<Result<void>> PrimaryGuard::compare_with_copies(GroupVersion group,
                                                                VolumeTool& tool) {
  if (!guarded_.contains(group->id)) co_return Error(errc::declined, why_not_ready(*group));
  const Entry entry = guarded_.at(group->id);
  const KnownCopies copies = entry->copies;
  const auto stamps = co_await read_stamps(entry, group, tool);
  if (!stamps) co_return stamps.error();
  // A restore removes the marks on purpose, and suspends the group for that.
  if (stamps->size() < group->volumes.size() && entry->suspension.expired())
    entry->needs_check = true;
  const std::string standby = standby_with_newer_copy(copies, *stamps, group->epoch);
  if (standby.empty()) co_return Result<void>();
  set_newer_on(*entry, *group, standby);
  co_return Error(errc::declined, "the copy on " + standby + " is newer than the volume");
}

asio::awaitable<Result<void>> PrimaryGuard::compare_with_standbys(Entry entry, GroupVersion group,
                                                                  VolumeTool& tool) {
  const bool is_first_check = entry->checked != group->epoch;
  // A host that has just received the volumes has sent no round, so no copy can be newer.
  const bool has_just_received =
      std::exchange(entry->promoted, 0) == group->epoch ||
      std::ranges::none_of(group->volumes, [](const auto& each) { return each.second.is_marked; });
  if (has_just_received) {
    for (const StandbyHost& standby : group->standbys) entry->copies.try_emplace(standby.host);
  } else if (is_first_check) {
    co_await ask_for_copies(group);
  }
  const KnownCopies copies = entry->copies;
  const auto stamps = co_await read_stamps(entry, group, tool);
  if (!stamps) co_return stamps.error();
  if (!group->is_stamped()) co_return Result<void>();
  const std::string standby = standby_with_newer_copy(copies, *stamps, group->epoch);
  // If no copy is newer any more, the current disk has been put back.
  if (is_first_check || !standby.empty()) set_newer_on(*entry, *group, standby);
  co_return Result<void>();
}

/// The current time stands in for the copies of standbys that have not answered.
asio::awaitable<Result<void>> PrimaryGuard::begin_stamps(Entry entry, std::set<std::string> volumes,
                                                         VolumeTool& tool) {
  if (volumes.empty()) co_return Result<void>();
  const std::int64_t moment = std::max(entry->latest_moment, (wall_seconds(herd_) + 1) * 1'000);
  entry->latest_moment = moment;
  for (const std::string& name : volumes) {
    if (auto done = co_await tool.tell(fmt::format("stamp {} {}", name, moment)); !done)
      co_return done;
  }
  co_return Result<void>();
}

/// A volume that only goes along with others may be removed with its container at any time. But if
/// no container holds the others, a prune may be about to take them, too.
bool PrimaryGuard::can_do_without(const KnownGroup& group,
                                  const std::set<std::string>& volumes) const {
  const bool is_in_use = !mounted_.of(volume_names(group)).empty();
  return !group.is_restoring && std::ranges::all_of(volumes, [&](const std::string& name) {
    return group.volumes.at(name).policy.empty() && (is_in_use || is_anonymous_volume(name));
  });
}

/// Marks new volumes, and finds those that have lost their mark. A volume that was removed through
/// the herd leaves the group. One that is gone in any other way stays, and so does its copy.
asio::awaitable<Result<void>> PrimaryGuard::check(Entry entry, GroupVersion group) {
  const std::int64_t removals = entry->removals;
  const std::set<std::string> removed = entry->removed;
  const auto tool = co_await tools_.on_volumes();
  if (!tool) co_return tool.error();
  if (auto done = co_await compare_with_standbys(entry, group, **tool); !done) co_return done;
  const HostDaemon own = daemons_.own();
  const std::string mark = group->mark(group->epoch);
  std::set<std::string> lost, gone, marked;
  for (const auto& [name, volume] : group->volumes) {
    const auto found = co_await (*tool)->ask("mark-of " + name);
    if (!found) co_return found.error();
    if (found->text("mark") == mark) {
      if (!volume.is_marked || !group->is_stamped()) marked.insert(name);
      continue;
    }
    const auto there = co_await own.find("/volumes/" + name);
    if (!there) co_return there.error();
    const bool may_mark = !volume.is_marked || !group->guards;
    if (removed.contains(name) || (there->is_null() && (!group->guards || group->is_restoring))) {
      gone.insert(name);
    } else if (there->is_null() || !may_mark) {
      lost.insert(name);
    } else {
      if (auto done = co_await (*tool)->mark(name, mark); !done) co_return done;
      marked.insert(name);
    }
  }
  if (auto done = co_await begin_stamps(entry, marked, **tool); !done) co_return done;
  if (can_do_without(*group, lost)) gone.merge(lost);
  const VolumeBook::Edit edit = [&](VolumeGroup& now) {
    std::erase_if(now.volumes, [&gone](const auto& each) { return gone.contains(each.first); });
    for (auto& [name, volume] : now.volumes) volume.is_marked |= marked.contains(name);
    now.stamped_renewals = now.renewals;
    if (now.volumes.empty()) now.standbys.clear();
    return Result<void>();
  };
  for (const std::string& name : gone) co_await drop_labels(name);
  if (!gone.empty() || !marked.empty() || !group->is_stamped()) {
    if (auto done = co_await book_.change(group, edit); !done) co_return done;
  }
  for (const std::string& name : removed) entry->removed.erase(name);
  entry->needs_check = entry->removals != removals;
  if (entry->needs_check) co_return Result<void>();
  if (lost != entry->lost && !lost.empty())
    herd_.log->error("a volume with a standby is gone name={}", *lost.begin());
  entry->intact = volume_names(*group);
  std::erase_if(entry->intact, [&](const std::string& name) {
    return lost.contains(name) || gone.contains(name);
  });
  entry->lost = std::move(lost);
  entry->checked = group->epoch;
  co_return Result<void>();
}

asio::awaitable<Result<void>> PrimaryGuard::drop_labels(std::string volume) {
  if (book_.labels_set_for(volume).empty()) co_return Result<void>();
  const RecordEdit edit = [](json& body) {
    body = json();
    return Result<void>();
  };
  co_return co_await store_.change(volume_labels_prefix + volume, edit);
}

asio::awaitable<Result<void>> PrimaryGuard::stop_containers(GroupVersion group) {
  if (auto done = co_await mounted_.catch_up(); !done) co_return done;
  if (!guarded_.contains(group->id)) co_return Error(errc::declined, why_not_ready(*group));
  co_return co_await stop_all(guarded_.at(group->id), std::nullopt);
}

asio::awaitable<std::vector<std::string>> PrimaryGuard::give_up_stopped(GroupVersion group) {
  if (!guarded_.contains(group->id)) co_return std::vector<std::string>();
  const Entry entry = guarded_.at(group->id);
  std::vector<std::string> stopped;
  stopped.swap(entry->note.stopped);
  co_await store_note(entry);
  co_return stopped;
}

asio::awaitable<Result<void>> PrimaryGuard::stop_all(Entry entry,
                                                     std::optional<std::chrono::seconds> grace) {
  std::vector<std::string> ids;
  for (const Mounter& mounter : note_stopping(*entry)) {
    ids.push_back(mounter.id);
    if (grace)
      herd_.log->warn("cut off, stopping a container whose volume may fail over name={}",
                      mounter.name);
  }
  co_await store_note(entry);
  const auto outcome = std::make_shared<Result<void>>();
  const IndexedTask stop = [own = daemons_.own(), ids, outcome, grace](std::size_t index) {
    return stop_mounter(own, ids[index], grace ? fmt::format("stop?t={}", grace->count()) : "stop",
                        outcome);
  };
  co_await for_each_index(herd_.tasks, "stopping writers", ids.size(), stopped_at_once, stop);
  for (const std::string& id : ids)
    daemons_.hosts().changed(id, engine_api::ContainerChange::touched);
  if (*outcome) *outcome = co_await mounted_.catch_up();
  co_return *outcome;
}

asio::awaitable<Result<void>> PrimaryGuard::start_again(Entry entry) {
  const std::string id = entry->note.stopped.front();
  const auto started = co_await containers_.act_on(id, ContainerOperation::start);
  // A daemon that is up carries on with a start that has timed out.
  if (!started && (started.error().code == errc::daemon_lost || !herd_.own_status().daemon_up))
    co_return started;
  if (!started)
    herd_.log->warn("a container could not be restarted name={} error={}", herd_.name_of(id),
                    loggable(started.error().message, 256));
  std::erase(entry->note.stopped, id);
  co_return co_await store_note(entry);
}

}  // namespace dockherd::agent
