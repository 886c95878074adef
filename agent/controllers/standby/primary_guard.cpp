#include "agent/controllers/standby/primary_guard.hpp"

#include <algorithm>

#include "agent/controllers/leader.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds guard_look{250}, check_poll_interval{20};
/// Without a database, a renewal also restores a note that was pruned.
constexpr std::chrono::minutes renewal_without_lease{4};
/// By then agents that are there have told of their records.
constexpr std::chrono::seconds records_told_within{10};

/// `newer` is a standby whose copy is newer than the volumes, or null.
std::string ways_to_recover(const VolumeGroup& group, const StandbyHost* newer = nullptr) {
  const auto labelled = std::ranges::find_if(
      group.volumes, [](const auto& each) { return !each.second.policy.empty(); });
  const std::string name = labelled == group.volumes.end() ? group.names() : labelled->first;
  // Without --to, a failover takes the latest round, which was sent from the restored volumes.
  const std::string to = newer != nullptr && newer->is_unseen ? " --to " + newer->host : "";
  return "To start from its standby copy, run: dockherd failover " + name + to +
         "; or delete the copy with: dockherd volume label " + name +
         " dockherd.standby=0 (and set it to 1 for a new standby)";
}

}  // namespace

PrimaryGuard::PrimaryGuard(Herd& herd, Store& store, LocalStore& local, VolumeBook& book,
                           const Daemons& daemons, const OwnContainers& containers,
                           MountedVolumes& mounted, VolumeTools& tools, Fence& fence,
                           ControlLoop& loop)
    : freezing(herd.tasks.executor()),
      herd_(herd),
      store_(store),
      book_(book),
      daemons_(daemons),
      containers_(containers),
      mounted_(mounted),
      tools_(tools),
      loop_(loop),
      controller_(loop.add("primary volumes", [this] { return reconcile(); })),
      local_(local),
      storing_(herd.tasks.executor()),
      fence_(fence) {
  controller_.woken_by(book.changed).woken_by(loop.key_freed);
  herd.events.volume_removed.connect(std::bind_front(&PrimaryGuard::note_removal, this));
  daemons.api().before_volume_removal = std::bind_front(&PrimaryGuard::before_removal, this);
  // The daemon may have another disk now.
  herd.events.daemon_returned.connect([this] {
    for (const auto& [id, entry] : guarded_) entry->forget_check();
    controller_.wake();
  });
}

void PrimaryGuard::start() {
  herd_.tasks.spawn("primary volumes", load());
}

asio::awaitable<void> PrimaryGuard::load() {
  const auto entries = co_await local_.load(stored_primary_notes);
  for (const LocalEntry& stored : *entries) {
    const auto note = struct_from<PrimaryNote>(json_or_null(stored.text), stored.name);
    if (!note) continue;
    Entry& entry = guarded_[note->id];
    if (!entry) entry = std::make_shared<Guarded>();
    // An agent may end between writing a note and removing the one before.
    if (stored.name < entry->stored_as) {
      co_await local_.remove(stored_primary_notes, stored.name);
      continue;
    }
    if (!entry->stored_as.empty()) co_await local_.remove(stored_primary_notes, entry->stored_as);
    entry->note = entry->stored = *note;
    entry->stored_as = stored.name;
    entry->needs_thaw = true;
    entry->lease.inherit(herd_.clock.now(), std::chrono::seconds(note->failover_after));
  }
  is_loaded_ = true;
  controller_.wake();
}

/// Whether its standbys go with the volume. If it is not known to be intact, the user may be
/// removing only what has taken its place, and a standby could have the last copy.
bool PrimaryGuard::is_removable(const Guarded& guarded, const KnownGroup& group,
                                const std::string& volume) const {
  if (group.id != guarded.note.id || !is_confirmed(group) || !guarded.newer_on.empty())
    return false;
  return std::ranges::all_of(group.standbys, [&](const StandbyHost& standby) {
    return !standby.is_whole ||
           (guarded.intact.contains(volume) && guarded.copies.contains(standby.host));
  });
}

/// An empty name stands for any volume.
bool PrimaryGuard::awaits_check(const std::string& volume) const {
  // Loading may have to remove the volumes in which an earlier release stored its records.
  if (!is_loaded_) return !volume.starts_with("dockherd-");
  for (const auto& [id, entry] : guarded_) {
    for (const std::string& name : entry->note.volumes) {
      if (!volume.empty() && name != volume) continue;
      const GroupVersion group = book_.find(entry->note.key);
      if (group == nullptr) return true;
      const bool is_being_replaced = group->is_promoting || is_suspended(*group);
      const bool is_gone = entry->lost.contains(name) || entry->removed.contains(name);
      if (group->primary == herd_.settings.hostname && group->guards && !is_being_replaced &&
          !is_gone && entry->newer_on.empty() && !is_removable(*entry, *group, name))
        return true;
    }
  }
  return false;
}

std::map<std::string, PrimaryGuard::Entry> PrimaryGuard::removable_volumes() const {
  std::map<std::string, Entry> removable;
  for (const auto& [id, entry] : guarded_) {
    const GroupVersion group = book_.find(entry->note.key);
    if (group == nullptr) continue;
    for (const auto& [name, volume] : group->volumes) {
      if (is_removable(*entry, *group, name)) removable[name] = entry;
    }
  }
  return removable;
}

asio::awaitable<engine_api::VolumeRemoved> PrimaryGuard::before_removal(std::string volume,
                                                                        TimePoint deadline) {
  while (awaits_check(volume) && herd_.own_status().daemon_error.empty() &&
         herd_.clock.now() < deadline)
    co_await herd_.clock.sleep_for(check_poll_interval);
  co_return [this, removable = removable_volumes()](const std::string& name) {
    const auto found = removable.find(name);
    if (found == removable.end()) return;
    Guarded& guarded = *found->second;
    guarded.removed.insert(name);
    ++guarded.removals;
    guarded.needs_check = true;
    controller_.wake();
  };
}

/// The daemon's event may come before or after its answer to a user's removal.
void PrimaryGuard::note_removal(const std::string& volume) {
  for (const auto& [id, entry] : guarded_) {
    if (!entry->note.volumes.contains(volume)) continue;
    if (!is_anonymous_volume(volume)) entry->checked = 0;
    entry->intact.erase(volume);
    ++entry->removals;
    entry->needs_check = true;
    controller_.wake();
  }
  // Labels that switch all off must not hold for the next volume of that name.
  const auto labels = book_.labels_set_for(volume);
  const auto policy = placement::read_volume_policy(labels);
  if (!labels.empty() && !book_.with_volume(volume) && policy && !policy->asks_for_anything())
    loop_.begin(volume_labels_prefix + volume, drop_labels(volume));
}

std::optional<Duration> PrimaryGuard::reconcile() {
  if (!is_loaded_) return std::nullopt;
  const TimePoint now = herd_.clock.now();
  for (const auto& [key, group] : book_.all()) {
    if (group->primary != herd_.settings.hostname || guarded_.contains(group->id)) continue;
    const Entry entry = guarded_[group->id] = std::make_shared<Guarded>();
    entry->note = {key, group->id, group->epoch, 0, volume_names(*group), group->record->hosts, {}};
    entry->needs_thaw = group->renewals > 0 && !group->needs_home;
    entry->lease.inherit(now, std::chrono::seconds(group->failover_after));
  }
  held_.clear();
  const auto all = guarded_;  // An operation runs until it first waits, and drop() may never wait.
  for (const auto& [id, entry] : all) {
    GroupVersion group = book_.find(entry->note.key);
    if (is_over(*entry, group)) {
      loop_.begin("primary/" + id, drop(entry));
      continue;
    }
    if (group != nullptr && (group->id != id || group->epoch < entry->note.epoch)) group = nullptr;
    tend(entry, group);
  }
  book_.set_held(held_);
  fence_.set(Fence::Owner::volumes, kill_times());
  return guarded_.empty() ? std::nullopt : std::optional<Duration>(guard_look);
}

/// Stopped containers are included while they may start, as the daemon could die right after that.
Fence::Deadlines PrimaryGuard::kill_times() const {
  Fence::Deadlines deadlines;
  for (const auto& [id, entry] : guarded_) {
    const auto deadline = entry->lease.kill_time();
    if (!deadline) continue;
    for (const Mounter& mounter : mounted_.of(entry->note.volumes)) {
      if (mounter.runs() || !entry->lease.has_ended(herd_.clock.now()))
        deadlines[mounter.id] = *deadline;
    }
  }
  return deadlines;
}

/// Returns the running containers, and notes those that have no controller to start them again.
std::vector<Mounter> PrimaryGuard::note_stopping(Guarded& guarded) const {
  std::vector<Mounter> running = mounted_.of(guarded.note.volumes);
  std::erase_if(running, std::not_fn(&Mounter::runs));
  for (const Mounter& mounter : running) {
    if (mounter.service.empty() && !mounter.is_herds_own && !mounter.is_of_a_job &&
        !std::ranges::contains(guarded.note.stopped, mounter.id))
      guarded.note.stopped.push_back(mounter.id);
  }
  return running;
}

/// Whether this host is known not to be the primary any more.
bool PrimaryGuard::is_over(Guarded& guarded, const GroupVersion& group) const {
  const std::string& self = herd_.settings.hostname;
  if (group != nullptr && group->id == guarded.note.id) {
    const FormerHost* const former = group->former_on(self);
    return group->record->is_sure && group->epoch > guarded.note.epoch && group->primary != self &&
           (former == nullptr || former->has_stopped);
  }
  // This agent has written that version, or has been told of all that happened since.
  if (guarded.confirmed != 0 && store_.last_of(guarded.note.key).is_sure) return true;
  const std::set<std::string> present = working_hosts(herd_);
  const auto there = std::ranges::count_if(guarded.note.hosts, [&](const std::string& host) {
    return present.contains(host) || store_.is_forgotten(host);
  });
  if (2 * there <= std::ssize(guarded.note.hosts)) guarded.hosts_there_since.reset();
  if (2 * there <= std::ssize(guarded.note.hosts)) return false;
  guarded.hosts_there_since = guarded.hosts_there_since.value_or(herd_.clock.now());
  return herd_.clock.now() - *guarded.hosts_there_since > records_told_within;
}

/// With fewer than three hosts no side of a split can be told from a host that is lost.
Duration PrimaryGuard::lease_wanted(const KnownGroup& group) const {
  const bool has_one =
      group.wanted.fails_over_itself && group.record->hosts.size() >= replicas_of_a_record;
  return has_one ? Duration(group.wanted.failover_after) : Duration();
}

/// `group` is null while only an outdated record is known, or none.
void PrimaryGuard::tend(const Entry& entry, const GroupVersion& group) {
  const TimePoint now = herd_.clock.now();
  Guarded& guarded = *entry;
  const std::string id = guarded.note.id;
  const bool is_up = herd_.own_status().daemon_up && !herd_.stopping;
  if (is_up && guarded.needs_thaw) loop_.begin("thaw/" + id, thaw(entry));
  // Without a daemon, the fence stops them.
  if (guarded.lease.has_ended(now) && !note_stopping(guarded).empty() && is_up)
    loop_.begin("stop/" + id, stop_all(entry, guarded.lease.grace()));
  if (group == nullptr) {
    for (const std::string& volume : guarded.note.volumes)
      held_[volume] = "the volume " + volume + why_unconfirmed(guarded);
    return;
  }
  if (group->primary != herd_.settings.hostname) return;
  guarded.note.volumes = volume_names(*group);
  // After a boot, Docker has started those with a restart policy.
  if (is_up && (group->is_restoring || !guarded.newer_on.empty()) && guarded.suspension.expired() &&
      std::ranges::any_of(mounted_.of(guarded.note.volumes), &Mounter::runs))
    loop_.begin("stop/" + id, stop_all(entry, std::nullopt));
  guarded.note.hosts = group->record->hosts;
  if (group->is_promoting) guarded.promoted = group->epoch;
  if (!group->standby_on(guarded.newer_on)) guarded.newer_on.clear();
  std::erase_if(guarded.copies, [&](const auto& each) { return !group->standby_on(each.first); });
  if (guarded.is_in_doubt && guarded.suspension.expired() && loop_.is_free("primary/" + id)) {
    guarded.is_in_doubt = false;
    guarded.confirmed = 0;
  }
  const Duration lease = lease_wanted(*group);
  const bool is_due =
      guarded.confirmed != group->epoch || lease != std::chrono::seconds(group->failover_after) ||
      guarded.lease.has_ended(now) ||
      (lease != Duration() && now - guarded.renewed >= Lease::renewal_interval(lease)) ||
      (!local_.has_database() && now - guarded.renewed >= renewal_without_lease);
  // An agent that has not met the others yet would make its own replica the newest.
  const bool has_met = herd_.nodes.nodes().size() > 1 || now - herd_.started >= records_known_after;
  // Without a daemon this host cannot serve the volumes, so it lets them fail over.
  if (is_due && has_met && has_working_daemon()) loop_.begin("primary/" + id, renew(entry, group));
  const bool has_unmarked = std::ranges::any_of(group->volumes, [&guarded](const auto& each) {
    return !each.second.is_marked && !guarded.lost.contains(each.first);
  });
  const bool needs_check = guarded.checked != group->epoch || guarded.needs_check || has_unmarked ||
                           !group->is_stamped() || (!guarded.lost.empty() && !group->guards);
  if (is_up && needs_check && is_confirmed(*group) && !group->is_promoting)
    loop_.begin("check/" + id, check(entry, group), std::chrono::seconds(1));
  if (is_up && (group->guards || !guarded.stored_as.empty()) && guarded.note != guarded.stored)
    loop_.begin("note/" + id, store_note(entry), std::chrono::seconds(5));
  const auto obstacle = obstacle_of(guarded, *group);
  book_.set_obstacle(*group,
                     group->guards || !guarded.suspension.expired() ? obstacle : std::nullopt);
  if (is_up && !obstacle && !guarded.note.stopped.empty())
    loop_.begin("stop/" + id, start_again(entry));
}

std::string PrimaryGuard::why_unconfirmed(const Guarded& guarded) const {
  std::vector<std::string> absent = guarded.note.hosts;
  std::erase_if(absent, [this](const std::string& host) {
    return !herd_.nodes.named(host).empty() || store_.is_forgotten(host);
  });
  const std::string text = " has a standby, and may have failed over: " + herd_.settings.hostname +
                           " has yet to hear from ";
  if (absent.empty()) return text + "the other hosts";
  return text + join(absent) + ". If " + absent.front() + " is gone for good: dockherd forget " +
         absent.front();
}

void PrimaryGuard::note_copy(const KnownGroup& group, const std::string& standby,
                             CopyContents copy) {
  if (find(group) == nullptr) return;
  Guarded& guarded = *guarded_.at(group.id);
  guarded.latest_moment = std::max(guarded.latest_moment, copy.moment.second);
  guarded.copies[standby] = std::move(copy);
}

std::set<std::string> PrimaryGuard::unseen_standbys(const VolumeGroup& group) const {
  const Guarded* const guarded = find(group);
  std::set<std::string> hosts;
  for (const StandbyHost& standby : group.standbys) {
    const bool is_covered = guarded != nullptr && guarded->copies.contains(standby.host) &&
                            guarded->newer_on != standby.host;
    if (standby.is_whole && !is_covered) hosts.insert(standby.host);
  }
  return hosts;
}

CopyMoment PrimaryGuard::moment_of_copy(const VolumeGroup& group,
                                        const std::string& standby) const {
  const Guarded* const guarded = find(group);
  if (guarded == nullptr || !guarded->copies.contains(standby) || !guarded->newer_on.empty())
    return {};
  return guarded->copies.at(standby).moment;
}

std::int64_t PrimaryGuard::latest_moment(const VolumeGroup& group) const {
  return find(group) == nullptr ? 0 : find(group)->latest_moment;
}

void PrimaryGuard::set_newer_on(Guarded& guarded, const KnownGroup& group,
                                const std::string& standby) {
  if (std::exchange(guarded.newer_on, standby) == standby || standby.empty()) return;
  herd_.log->error("a volume is older than its standby name={} standby={}", group.names(), standby);
  controller_.wake();
}

std::optional<VolumeObstacle> PrimaryGuard::obstacle_of(const Guarded& guarded,
                                                        const KnownGroup& group) const {
  const std::string subject = "the volume " + group.names(), &self = herd_.settings.hostname;
  if (const auto why = guarded.suspension.lock()) return VolumeObstacle{subject + " " + *why};
  if (guarded.lease.has_ended(herd_.clock.now()))
    return VolumeObstacle{subject + " may fail over, as " + self +
                          " does not reach the hosts of its record: " + join(guarded.note.hosts)};
  if (guarded.confirmed != group.epoch || guarded.is_in_doubt)
    return VolumeObstacle{subject + why_unconfirmed(guarded), true};
  if (group.is_promoting) return VolumeObstacle{subject + " is failing over to " + self, true};
  if (group.is_restoring)
    return VolumeObstacle{
        subject +
        " is incomplete, because a restore was interrupted: restore it again, or remove it"};
  if (!guarded.lost.empty())
    return VolumeObstacle{"the volume " + *guarded.lost.begin() + " is gone from " + self +
                          ", or was recreated. " + ways_to_recover(group)};
  if (!guarded.newer_on.empty())
    return VolumeObstacle{subject + " on " + self + " is older than its standby on " +
                          guarded.newer_on + ", which happens when a disk snapshot is restored. " +
                          ways_to_recover(group, group.standby_on(guarded.newer_on))};
  if (guarded.checked != group.epoch) return VolumeObstacle{subject + " is being checked", true};
  return std::nullopt;
}

const PrimaryGuard::Guarded* PrimaryGuard::find(const VolumeGroup& group) const {
  const auto found = guarded_.find(group.id);
  return found == guarded_.end() ? nullptr : found->second.get();
}

bool PrimaryGuard::is_confirmed(const KnownGroup& group) const {
  const Guarded* const guarded = find(group);
  return guarded != nullptr && group.primary == herd_.settings.hostname &&
         guarded->confirmed == group.epoch;
}

bool PrimaryGuard::may_describe(const KnownGroup& group) const {
  if (!is_confirmed(group) || group.is_promoting || !group.moving_to.empty()) return false;
  return find(group)->checked == group.epoch;
}

bool PrimaryGuard::has_lost_volumes(const VolumeGroup& group) const {
  return find(group) != nullptr && (!find(group)->lost.empty() || !find(group)->newer_on.empty());
}

bool PrimaryGuard::has_missing_volumes(const VolumeGroup& group) const {
  return find(group) != nullptr && !find(group)->lost.empty();
}

bool PrimaryGuard::may_announce(const KnownGroup& group) const {
  if (!has_lost_volumes(group)) return is_ready(group);
  return may_describe(group) && !find(group)->lease.has_ended(herd_.clock.now());
}

std::string PrimaryGuard::why_not_ready(const KnownGroup& group) const {
  const Guarded* const known = find(group);
  if (known == nullptr || group.primary != herd_.settings.hostname)
    return "the volume " + group.names() + " is on " + group.primary;
  Guarded guarded = *known;
  guarded.suspension.reset();
  if (const auto obstacle = obstacle_of(guarded, group)) return obstacle->why;
  const bool are_marked =
      std::ranges::all_of(group.volumes, [](const auto& each) { return each.second.is_marked; });
  return are_marked && group.is_stamped() && !group.volumes.empty() && !guarded.needs_thaw
             ? ""
             : "the volume " + group.names() + " is being checked";
}

bool PrimaryGuard::has_stopped(const std::string& container) const {
  return std::ranges::any_of(guarded_, [&container](const auto& each) {
    return std::ranges::contains(each.second->note.stopped, container);
  });
}

std::shared_ptr<void> PrimaryGuard::suspend(const KnownGroup& group, std::string why) {
  if (find(group) == nullptr || is_suspended(group)) return nullptr;
  Guarded& guarded = *guarded_.at(group.id);
  const auto suspension = std::make_shared<std::string>(std::move(why));
  guarded.suspension = suspension;
  book_.set_obstacle(group, obstacle_of(guarded, group));
  return suspension;
}

void PrimaryGuard::resume(const KnownGroup& group, std::shared_ptr<void> suspension) {
  suspension.reset();
  const Guarded* const guarded = find(group);
  if (guarded != nullptr)
    book_.set_obstacle(group, group.guards ? obstacle_of(*guarded, group) : std::nullopt);
}

bool PrimaryGuard::is_suspended(const KnownGroup& group) const {
  return find(group) != nullptr && !find(group)->suspension.expired();
}

void PrimaryGuard::doubt(const KnownGroup& group) {
  if (find(group) != nullptr) guarded_.at(group.id)->is_in_doubt = true;
}

void PrimaryGuard::doubt_volumes(const KnownGroup& group) {
  if (find(group) != nullptr) guarded_.at(group.id)->forget_check();
}

void PrimaryGuard::check_again(const KnownGroup& group) {
  if (find(group) == nullptr) return;
  guarded_.at(group.id)->needs_thaw = guarded_.at(group.id)->needs_check = true;
  controller_.wake();
}

}  // namespace dockherd::agent
