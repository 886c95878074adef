#include "agent/controllers/standby/restore.hpp"

#include <algorithm>

#include "agent/controllers/standby/failover_plan.hpp"
#include "agent/controllers/standby/volume_steps.hpp"
#include "base/hex.hpp"
#include "base/own_volumes.hpp"
#include "base/text.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

constexpr LocalKind stored_downloads{"dockherd.restore", "dockherd-storage-restore-", true};
constexpr std::chrono::seconds downloads_removed_after{10}, containers_start_within{120};
constexpr std::chrono::seconds record_hosts_return_within{300}, record_retry{2};
constexpr std::chrono::milliseconds restore_look{250};

std::set<std::string> targets_of(const RestoreOrder& order) {
  std::set<std::string> targets;
  for (const auto& [name, target] : order.names) targets.insert(target);
  return targets;
}

/// An empty mark removes them.
asio::awaitable<Result<void>> set_marks(VolumeTool& tool, std::set<std::string> volumes,
                                        std::string mark) {
  for (const std::string& name : volumes) {
    if (auto done = co_await tool.mark(name, mark); !done) co_return done;
  }
  co_return Result<void>();
}

}  // namespace

Restorer::Restorer(Herd& herd, LocalStore& local, VolumeBook& book, const Daemons& daemons,
                   const MountedVolumes& mounted, VolumeTools& tools, PrimaryGuard& guard,
                   GroupFinder& finder, Replicator& replicator, const OwnContainers& containers,
                   const Restic& restic)
    : herd_(herd),
      book_(book),
      daemons_(daemons),
      mounted_(mounted),
      tools_(tools),
      guard_(guard),
      finder_(finder),
      replicator_(replicator),
      containers_(containers),
      restic_(restic),
      downloads_(daemons, stored_downloads),
      unfinished_(herd, local, book, daemons) {}

void Restorer::start() {
  unfinished_.start();
  herd_.tasks.spawn("restores that were left", remove_downloads());
}

/// Those of an agent that has ended. Their helpers are gone a moment later.
asio::awaitable<void> Restorer::remove_downloads() {
  const auto entries = co_await downloads_.load();
  for (const LocalEntry& entry : *entries) {
    if (json_or_null(entry.text) == herd_.self().hex()) continue;
    co_await herd_.clock.sleep_until(herd_.started + downloads_removed_after);
    co_await downloads_.remove(entry.name);
  }
}

Result<GroupVersion> Restorer::check(const RestoreOrder& order) const {
  std::set<std::string> targets = targets_of(order);
  GroupVersion group;
  for (const std::string& name : targets) {
    const GroupVersion its = book_.with_volume(name);
    if (its != nullptr && group != nullptr && its != group)
      return Error(
          errc::declined,
          "the snapshot's volumes belong to different containers now: restore each with --as");
    if (its != nullptr) group = its;
  }
  const std::string& self = herd_.settings.hostname;
  if (group != nullptr) targets.merge(volume_names(*group));
  // One with --rm, or a job's task, is not in the record, and could not be started again.
  for (const Mounter& mounter : mounted_.of(targets)) {
    if (mounter.runs() &&
        (group == nullptr || group->primary != self ||
         !std::ranges::contains(group->containers, mounter.id, &GroupContainer::id)))
      return Error(
          errc::declined,
          mounter.name +
              " is using the volume: stop it first, or restore under another name with --as NAME");
  }
  if (group == nullptr) return group;
  if (auto may = check_owner(*group, order.user); !may) return may.error();
  if (group->primary != self && working_host(daemons_, group->primary))
    return Error(errc::declined, "the volume " + group->names() + " is on " + group->primary +
                                     ": restore it there, or use --as NAME");
  if (group->former_on(self) || !group->moving_to.empty() ||
      (group->primary == self && group->is_promoting))
    return Error(errc::declined, "the volume " + group->names() + " is moving or failing over");
  // The next round would overwrite the only copy, which is newer than any snapshot.
  if (guard_.has_lost_volumes(*group) && !group->standbys.empty())
    return Error(errc::declined, guard_.why_not_ready(*group));
  return group;
}

/// The guard can stop and hold only the containers of volumes that have a record.
asio::awaitable<Result<Restorer::Hold>> Restorer::pin_if_in_use(const RestoreOrder& order) {
  Hold hold;
  if (auto done = co_await mounted_.catch_up(); !done) co_return done.error();
  for (const std::string& name : targets_of(order)) {
    const std::set<std::string> volume{name};
    const std::vector<Mounter> mounters = mounted_.of(volume);
    const bool runs = std::ranges::any_of(mounters, &Mounter::runs);
    const GroupVersion group = book_.with_volume(name);
    // The record that a manual backup has left goes at any moment.
    const bool stays = group != nullptr && group->wanted.asks_for_anything();
    if (group != nullptr && group->primary != herd_.settings.hostname) continue;
    if (mounters.empty() || (stays && !runs) || (group != nullptr && group->is_restoring)) continue;
    const auto pinned = co_await finder_.pin(name);
    if (pinned) {
      hold.pin = pinned->pin;
      break;
    }
    // A herd that cannot write records can still restore what is not running.
    if (runs) co_return pinned.error();
    hold.warning =
        "do not start its containers until the restore has succeeded, because the herd cannot "
        "prevent that: " +
        pinned.error().message;
  }
  co_return hold;
}

asio::awaitable<Result<void>> Restorer::download(const RestoreOrder& order, std::string folder) {
  Restic restic = restic_;
  if (auto done = co_await restic.open(order.secret, folder); !done) co_return done;
  std::string command =
      "restic restore " + order.snapshot.id + " --target=" + copy_mount + "/files";
  for (const auto& [name, target] : order.names)
    command.append(" --include=").append(snapshot_folder).append(name);
  const std::string sparse = co_await restic.option_if_known("restore", "--sparse");
  if (const auto output = co_await restic.run(command + sparse); !output) co_return output.error();
  if (sparse.empty()) {
    if (auto done = co_await restic.tool().tell("dig-holes " + copy_mount); !done) co_return done;
  }
  co_return co_await restic.tool().tell("sync " + copy_mount);
}

placement::VolumeLabels Restorer::labels_for(const RestoreOrder& order,
                                             const std::string& volume) const {
  if (const GroupVersion group = book_.with_volume(volume)) return group->volumes.at(volume).labels;
  const std::string& owner = order.owners.contains(volume) ? order.owners.at(volume) : order.owner;
  placement::VolumeLabels labels;
  if (!owner.empty()) labels[std::string(trust::owner_label)] = owner;
  return labels;
}

/// A volume that exists keeps its labels and its mark. Returns where its data is kept, if it had
/// any.
asio::awaitable<Result<std::string>> Restorer::install_volume(VolumeTool& tool, std::string from,
                                                              std::string name,
                                                              placement::VolumeLabels labels,
                                                              std::int64_t when) {
  const HostDaemon own = daemons_.own();
  // Again, as somebody may have created the volume while the containers stopped.
  if (auto may = co_await check_place(own, name, labels); !may) co_return may.error();
  labels[std::string(placement::home_label)] = home_label_for(herd_, own.name());
  const auto existing = co_await own.find("/volumes/" + name);
  if (!existing) co_return existing.error();
  const json body{{"Name", name}, {"Labels", labels}};
  if (auto done = co_await own.post("/volumes/create", body); !done) co_return done.error();
  VolumePlaces places(own, tool);
  auto kept_as = co_await places.keep(data_path(name), name, owner_in_labels(labels),
                                      kept_name(name, own.name(), when));
  if (kept_as) {
    if (auto done = co_await tool.tell("move " + from + " " + data_path(name)); !done)
      kept_as = done.error();
  }
  // An empty volume here would take precedence over the one on a host that returns.
  if (!kept_as && existing->is_null()) co_await own.remove("/volumes/" + name);
  co_return kept_as;
}

/// As a failover, but all standbys keep their copies aside, which are newer than the snapshot.
asio::awaitable<Result<void>> Restorer::take_over(VolumeTool& tool, GroupVersion group,
                                                  std::int64_t when) {
  const HostDaemon own = daemons_.own();
  for (const auto& [name, volume] : group->volumes) {
    const json body{{"Name", name}, {"Labels", volume.labels}};
    auto done = co_await own.post("/volumes/create", body);
    if (done) done = co_await tool.mark(name, group->mark(group->epoch + 1));
    if (!done) co_return done;
  }
  const VolumeBook::Edit edit = [&](VolumeGroup& next) {
    FailoverChoice choice{own.name()};
    for (const StandbyHost& standby : next.standbys) choice.passed_over.insert(standby.host);
    fail_over(next, choice, false, when);
    next.is_promoting = false;
    return Result<void>();
  };
  if (auto done = co_await book_.change(group, edit); !done) co_return done;
  for (const TimePoint deadline = herd_.clock.now() + containers_start_within;;) {
    const GroupVersion now = book_.find(group->key());
    if (now == nullptr || (now->epoch > group->epoch && now->to_start.empty()))
      co_return Result<void>();
    if (herd_.clock.now() > deadline)
      co_return Error(
          errc::timeout,
          "it is restored, but its containers have not started yet: see dockherd volume ls");
    co_await herd_.clock.sleep_for(restore_look);
  }
}

/// Returns {"kept", "notes"}.
asio::awaitable<Result<json>> Restorer::exchange(VolumeTool& tool, const RestoreOrder& order,
                                                 std::string folder, std::int64_t when) {
  // A task that is waiting for a volume would start as soon as it exists, before it has its files.
  std::set<std::string> unprotected = targets_of(order);
  std::erase_if(unprotected, [this](const std::string& name) {
    const GroupVersion group = book_.with_volume(name);
    return group != nullptr && group->primary == herd_.settings.hostname;
  });
  if (auto done = co_await unfinished_.begin(unprotected); !done) co_return done.error();
  json result{{"kept", json::array()}, {"notes", json::array()}};
  for (const auto& [name, target] : order.names) {
    const std::string from =
        data_path(folder).append("/files").append(snapshot_folder).append(name);
    const auto kept_as =
        co_await install_volume(tool, from, target, labels_for(order, target), when);
    if (!kept_as) {
      unfinished_.fail(unprotected);
      co_return Error(errc::declined, "the restore was interrupted at " + target + ": " +
                                          kept_as.error().message +
                                          ". The replaced data is kept: see dockherd volume ls");
    }
    if (!kept_as->empty()) result["kept"].push_back(*kept_as);
  }
  const auto finished = co_await unfinished_.finish(targets_of(order));
  if (finished) co_return result;
  unfinished_.fail(unprotected);
  co_return Error(errc::declined,
                  "it is restored, but this host cannot record that, and starts nothing on it "
                  "until you restore it again: " +
                      finished.error().message);
}

asio::awaitable<Result<void>> Restorer::note_restoring(GroupVersion group, bool is_restoring) {
  const GroupVersion now = book_.find(group->key());
  if (now == nullptr || (!now->is_restoring && !now->standbys.empty())) co_return Result<void>();
  const VolumeBook::Edit edit = [is_restoring](VolumeGroup& next) {
    next.is_restoring = is_restoring;
    return Result<void>();
  };
  co_return co_await book_.change(group, edit);
}

/// The volumes are whole, so it is worth waiting for the hosts of their record.
asio::awaitable<Result<void>> Restorer::note_restored(GroupVersion group, MoveProgress& progress) {
  for (const TimePoint deadline = herd_.clock.now() + record_hosts_return_within;;) {
    const auto done = co_await note_restoring(group, false);
    const GroupVersion now = book_.find(group->key());
    if (done || now == nullptr || now->epoch != group->epoch) co_return done;
    progress.step =
        "it is restored, and waits until the herd can record that: " + done.error().message;
    if (herd_.clock.now() > deadline)
      co_return Error(errc::declined,
                      "it is restored, but the herd cannot record that, and starts nothing on it "
                      "until you restore it again: " +
                          done.error().message);
    co_await herd_.clock.sleep_for(record_retry);
  }
}

/// If this breaks off, the volumes may be empty or of two moments. Then their missing marks keep
/// containers from starting, and rounds from overwriting the standby's copy.
asio::awaitable<Result<json>> Restorer::exchange_unmarked(VolumeTool& tool,
                                                          const RestoreOrder& order,
                                                          std::string folder, GroupVersion group,
                                                          MoveProgress& progress) {
  Result<json> result = json();
  auto done = co_await set_marks(tool, volume_names(*group), "");
  if (done) result = co_await exchange(tool, order, std::move(folder), wall_seconds(herd_));
  if (done && result)
    done = co_await set_marks(tool, volume_names(*group), group->mark(group->epoch));
  if (done && result) done = co_await note_restored(group, progress);
  if (!done) result = done.error();
  if (!result || guard_.has_lost_volumes(*group)) guard_.doubt_volumes(*group);
  co_return result;
}

asio::awaitable<Result<json>> Restorer::exchange_in_group(VolumeTool& tool,
                                                          const RestoreOrder& order,
                                                          std::string folder, GroupVersion group,
                                                          MoveProgress& progress) {
  auto suspension = guard_.suspend(*group, "is being restored");
  if (!suspension) co_return Error(errc::busy, "the volume " + group->names() + " is busy");
  std::shared_ptr<void> no_round = co_await guard_.freezing.lock(group->key());
  if (std::ranges::any_of(mounted_.of(volume_names(*group)), &Mounter::runs))
    progress.step = "stopping its containers";
  auto done = co_await guard_.stop_containers(group);
  const std::vector<std::string> stopped = co_await guard_.give_up_stopped(group);
  if (done) done = co_await note_restoring(group, true);
  Result<json> result = json();
  if (done) result = co_await exchange_unmarked(tool, order, std::move(folder), group, progress);
  if (!result) co_return result;
  no_round = nullptr;
  if (const GroupVersion now = book_.find(group->key())) guard_.resume(*now, std::move(suspension));
  for (const std::string& id : stopped) {
    const auto started = co_await containers_.act_on(id, ContainerOperation::start);
    if (done && !started)
      done = Error(errc::declined, "it is restored, but " + herd_.name_of(id) +
                                       " does not start: " + started.error().message);
  }
  if (const GroupVersion now = book_.find(group->key()); !result->is_null() && now != nullptr &&
                                                         now->epoch == group->epoch &&
                                                         !now->standbys.empty()) {
    progress.step = "copying it to its standbys";
    const std::vector<std::string> notes = co_await replicator_.replace_copies(now, progress.bytes);
    (*result)["notes"] = notes;
    if (!done && !notes.empty())
      done = Error(errc::declined, done.error().message + "; " + join(notes, "; "));
  }
  if (!done) co_return done.error();
  co_return result;
}

asio::awaitable<Result<json>> Restorer::install(const RestoreOrder& order, std::string folder,
                                                MoveProgress& progress) {
  const auto tool = co_await tools_.on_volumes();
  if (!tool) co_return tool.error();
  // Before any container is stopped or any volume replaced.
  for (const std::string& name : targets_of(order)) {
    const auto may = co_await check_place(daemons_.own(), name, labels_for(order, name));
    if (!may) co_return may.error();
  }
  if (auto done = co_await mounted_.catch_up(); !done) co_return done.error();
  const auto group = check(order);
  if (!group) co_return group.error();
  if (*group != nullptr && (*group)->primary == herd_.settings.hostname)
    co_return co_await exchange_in_group(**tool, order, std::move(folder), *group, progress);
  const std::int64_t when = wall_seconds(herd_);
  auto result = co_await exchange(**tool, order, std::move(folder), when);
  if (!result) co_return result;
  Result<void> done;
  if (*group != nullptr) done = co_await take_over(**tool, *group, when);
  for (const std::string& name : targets_of(order)) {
    if (done && *group == nullptr && !is_own_volume(name))
      done = co_await announce_home(daemons_, name);
  }
  if (!done) co_return done.error();
  co_return result;
}

asio::awaitable<Result<json>> Restorer::restore(RestoreOrder order, MoveProgress& progress) {
  const auto hold = co_await pin_if_in_use(order);
  if (!hold) co_return hold.error();
  if (const auto group = check(order); !group) co_return group.error();
  const std::string warning = hold->warning.empty() ? "" : "; " + hold->warning;
  if (!warning.empty()) herd_.log->warn("{}", loggable(hold->warning, 512));
  const std::string folder = stored_downloads.prefix + hex_of(herd_.random());
  auto done = co_await downloads_.write(folder, herd_.self().hex());
  progress.step = "restic restores " + order.snapshot.id.substr(0, 8) + warning;
  if (done) done = co_await download(order, folder);
  Result<json> result = json();
  if (done) result = co_await install(order, folder, progress);
  if (!done) result = done.error();
  // Docker removes the helper that has it a moment after its end.
  for (int tries = 0; tries < 20; ++tries) {
    if (const auto removed = co_await downloads_.remove(folder); removed) break;
    co_await herd_.clock.sleep_for(restore_look);
  }
  if (!result) co_return Error(result.error().code, result.error().message + warning);
  herd_.log->info("restored snapshot={}", order.snapshot.id.substr(0, 8));
  co_return result;
}

}  // namespace dockherd::agent
