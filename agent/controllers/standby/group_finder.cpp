#include "agent/controllers/standby/group_finder.hpp"

#include "agent/controllers/leader.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/services/service.hpp"
#include "agent/controllers/standby/cluster_files.hpp"
#include "agent/controllers/standby/volume_places.hpp"
#include "agent/runtime/replace/move_plan.hpp"
#include "agent/store/split_guard.hpp"
#include "base/hex.hpp"
#include "base/text.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds survey_delay{300}, pin_look{50};
constexpr std::chrono::seconds survey_interval{10}, longest_pinning{20};
/// A daemon that shuts down stops its containers, and they are still meant to run.
constexpr std::chrono::seconds stopped_for_good_after{15};
constexpr std::size_t most_volumes_of_a_group = 256;

std::vector<VolumeNames> volumes_of_each(const std::vector<GroupVersion>& groups) {
  std::vector<VolumeNames> volumes;
  volumes.reserve(groups.size());
  for (const GroupVersion& group : groups) volumes.push_back(volume_names(*group));
  return volumes;
}

}  // namespace

GroupFinder::GroupFinder(Herd& herd, Store& store, VolumeBook& book, MountedVolumes& mounted,
                         const PrimaryGuard& guard, ControlLoop& loop)
    : herd_(herd),
      store_(store),
      book_(book),
      mounted_(mounted),
      guard_(guard),
      loop_(loop),
      controller_(loop.add("volume groups", [this] { return reconcile(); })),
      surveying_(herd.tasks.executor()) {
  const auto survey_soon = [this] {
    due_ = std::min(due_.value_or(TimePoint::max()), herd_.clock.now() + survey_delay);
    controller_.wake();
  };
  herd.events.peer_joined.connect(
      [this](const NodeId&) { met_first_peer_ = met_first_peer_.value_or(herd_.clock.now()); });
  mounted.changed.connect(survey_soon);
  book.changed.connect(survey_soon);
  herd.events.volume_removed.connect([this](const std::string& name) {
    if (grouped_.contains(name)) removed_.insert(name);
  });
  store.changed().connect([this, survey_soon] {
    auto now = store_.all(volume_labels_prefix);
    if (std::exchange(labels_set_, now) != now) survey_soon();
  });
}

std::optional<Duration> GroupFinder::reconcile() {
  if (!due_) return std::nullopt;
  const TimePoint now = herd_.clock.now();
  if (now < *due_) return *due_ - now;
  const std::string key = "volume groups";
  if (!herd_.own_status().daemon_up || herd_.stopping || !guard_.is_loaded() ||
      now - herd_.started < records_known_after || !loop_.is_free(key))
    return survey_delay;
  due_.reset();
  loop_.begin(key, survey(), std::chrono::seconds(1));
  return std::nullopt;
}

std::vector<GroupVersion> GroupFinder::own_groups() const {
  std::vector<GroupVersion> own;
  for (const auto& [key, group] : book_.all()) {
    if (group->primary == herd_.settings.hostname) own.push_back(group);
  }
  // When two are joined, the first stays: the one with work left, or else the one that has copies.
  std::ranges::stable_sort(own, {}, [](const GroupVersion& each) {
    return std::pair(!each->is_being_taken_over(), each->standbys.empty());
  });
  return own;
}

asio::awaitable<Result<void>> GroupFinder::look_at_volume(std::string name,
                                                          std::vector<std::string> users,
                                                          Seen& seen) {
  const GroupVersion group = book_.with_volume(name);
  const bool is_own = group != nullptr && group->primary == herd_.settings.hostname;
  const auto inspection = co_await mounted_.inspect_volume(name);
  if (!inspection) co_return inspection.error();
  if (!is_own && inspection->is_null()) co_return Result<void>();
  GroupVolume volume = is_own ? group->volumes.at(name) : GroupVolume();
  if (!is_own) {
    volume.labels = labels_in(member_at(*inspection, {"Labels"}));
    volume.labels.erase(std::string(placement::home_label));
  }
  if (!is_own || !users.empty()) volume.given = placement::policy_labels_in(volume.labels);
  for (const std::string& id : users) {
    if (auto labels = labels_of_mount(seen.inspections[id], name))
      volume.given = *std::move(labels);
  }
  placement::VolumeLabels labels = book_.labels_set_for(name);
  labels.insert(volume.given.begin(), volume.given.end());
  // A mistyped label must not take a standby away.
  const auto policy = placement::read_volume_policy(labels);
  if (policy) volume.policy = std::move(labels);
  if (!policy) seen.complaints[name] = "the volume " + name + ": " + policy.error().message;
  const bool is_wanted = pinned_->contains(name) || (is_own && group->is_restoring) ||
                         placement::read_volume_policy(volume.policy)->asks_for_anything();
  std::string why_not;
  if (group != nullptr && !is_own) why_not = "the herd keeps the one on " + group->primary;
  if (!is_own && !is_plain_volume(*inspection))
    why_not = "it has a custom driver or driver options";
  if (group == nullptr && guard_.awaits_record_of(name)) why_not = "its record is not known here";
  if (why_not.empty()) {
    if (is_wanted) seen.wanted.insert(name);
    seen.volumes[name] = std::move(volume);
  } else if (is_wanted && (group == nullptr || group->moving_to.empty())) {
    seen.complaints[name] = "the volume " + name + " has no standby and no backup: " + why_not;
  }
  co_return Result<void>();
}

/// Containers that end by themselves do not tie volumes together.
asio::awaitable<Result<void>> GroupFinder::look_at_users(Seen& seen) {
  const std::map<std::string, Mounter> all = mounted_.all();
  for (const auto& [id, mounter] : all) {
    const auto is_named = [](const auto& each) { return !is_anonymous_volume(each.first); };
    if (std::ranges::none_of(mounter.volumes, is_named)) continue;
    auto inspection = co_await mounted_.inspect_container(id);
    if (!inspection) co_return inspection.error();
    if (!inspection->is_null() && !mounter.is_of_a_job &&
        member_at(*inspection, {"HostConfig", "AutoRemove"}) != true)
      seen.inspections[id] = *std::move(inspection);
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> GroupFinder::look(Seen& seen) {
  if (auto done = co_await look_at_users(seen); !done) co_return done;
  std::vector<Mounter> mounters;
  for (const auto& [id, mounter] : mounted_.all()) {
    if (seen.inspections.contains(id)) mounters.push_back(mounter);
  }
  std::ranges::stable_sort(mounters, {}, &Mounter::created);
  std::map<std::string, std::vector<std::string>> users;
  for (const Mounter& mounter : mounters) {
    VolumeNames& volumes = seen.mounted.emplace_back();
    for (const auto& [name, writes] : mounter.volumes) {
      // The successor of a task gets new anonymous volumes.
      if (!mounter.service.empty() && is_anonymous_volume(name)) continue;
      users[name].push_back(mounter.id);
      volumes.insert(name);
    }
  }
  for (const GroupVersion& group : own_groups()) {
    for (const auto& [name, volume] : group->volumes) users.try_emplace(name);
  }
  // These need no container to be found.
  VolumeNames unmounted = grouped_;
  for (const std::string& name : removed_) unmounted.erase(name);
  unmounted.insert(pinned_->begin(), pinned_->end());
  for (const std::string& name : unmounted) {
    if (!book_.with_volume(name) && users.try_emplace(name).second) seen.mounted.push_back({name});
  }
  for (const auto& [name, ids] : users) {
    if (auto done = co_await look_at_volume(name, ids, seen); !done) co_return done;
  }
  for (VolumeNames& volumes : seen.mounted)
    std::erase_if(volumes,
                  [&seen](const std::string& each) { return !seen.volumes.contains(each); });
  co_return Result<void>();
}

/// `groups` are those of own_groups(). Returns the volumes of those that are being taken over.
std::vector<VolumeNames> GroupFinder::staying_volumes(const std::vector<GroupVersion>& groups,
                                                      const Seen& seen) const {
  std::vector<VolumeNames> staying;
  for (const GroupVersion& group : groups) {
    if (!group->is_being_taken_over()) break;
    VolumeNames& volumes = staying.emplace_back();
    // No container starts while a volume is missing, so the user must be able to give the group up.
    if (group->needs_home || !guard_.has_missing_volumes(*group)) volumes = volume_names(*group);
    std::erase_if(volumes,
                  [&seen](const std::string& each) { return !seen.volumes.contains(each); });
  }
  return staying;
}

void GroupFinder::describe(VolumeGroup& group, const VolumeNames& volumes, const Seen& seen) const {
  std::erase_if(group.volumes, [&](const auto& each) { return !volumes.contains(each.first); });
  std::set<std::string> owners;
  for (const std::string& name : volumes) {
    const bool is_marked = group.volumes[name].is_marked;
    GroupVolume& volume = group.volumes[name] = seen.volumes.at(name);
    volume.is_marked = is_marked;
    const auto cluster = cluster_with_files(store_, name);
    if (!is_anonymous_volume(name))
      owners.insert(cluster ? cluster->owner : owner_in_labels(volume.labels));
  }
  if (group.policy().backup.empty()) group.backup.scheduled = 0;
  if (!group.policy().backup.empty() && group.backup.scheduled == 0)
    group.backup.scheduled = wall_seconds(herd_);
  if (volumes.empty()) group.standbys.clear();
  if (guard_.has_lost_volumes(group)) return;  // Its containers may have gone with them.
  const std::vector<Mounter> mounters = mounted_.of(volumes);
  if (std::ranges::any_of(mounters, &Mounter::is_on_the_move) && !group.containers.empty()) return;
  group.containers.clear();
  for (const Mounter& mounter : mounters) {
    const auto inspection = seen.inspections.find(mounter.id);
    if (inspection == seen.inspections.end()) continue;
    GroupContainer& container = group.containers.emplace_back(
        group_container_of(inspection->second, mounter.service.empty() && !mounter.is_herds_own,
                           herd_.own_status().cpus));
    if (mounter.is_herds_own) container.image = container.image_id = "";
    container.service = mounter.service;
    container.runs = mounter.runs() || guard_.has_stopped(mounter.id) ||
                     mounter.last_ran > herd_.clock.now() - stopped_for_good_after;
    if (!mounter.is_herds_own) owners.insert(mounter.owner);
  }
  refer_by_names(group.containers);
  group.owner = owners.size() == 1 ? *owners.begin() : "";
}

/// An agent that has lost its database, and has not heard from the others yet, looks like a herd of
/// one. It must not mark a volume as its own, since that volume may have failed over.
bool GroupFinder::may_have_lost_its_records() const {
  if (met_first_peer_) return herd_.clock.now() < *met_first_peer_ + records_known_after;
  // Only users create these.
  return store_.all(services_prefix).empty() && store_.all(secrets_prefix).empty() &&
         store_.all(volume_labels_prefix).empty();
}

asio::awaitable<Result<void>> GroupFinder::create(VolumeNames volumes, const Seen& seen) {
  // By a volume's name, so that only one of two hosts with such a volume gets the record.
  std::string key = volume_groups_prefix +
                    *std::ranges::find_if(
                        volumes, [&seen](const auto& each) { return seen.wanted.contains(each); });
  while (store_.find(key) != nullptr) key += "+";
  if (auto may = may_create_record(herd_, store_, key); !may) co_return may;
  VolumeGroup group;
  group.id = hex_of(herd_.random()).substr(0, 12);
  group.primary = herd_.settings.hostname;
  describe(group, volumes, seen);
  if (group.policy().standbys > 0 && may_have_lost_its_records())
    co_return Error(errc::declined, herd_.settings.hostname + " has not reached any other host");
  group.note_used_hosts();
  const RecordEdit edit = [&group](json& body) {
    if (body.is_null()) body = group;
    return Result<void>();
  };
  co_return co_await change_or_create(herd_, store_, key, edit);
}

asio::awaitable<Result<void>> GroupFinder::update(GroupVersion group, VolumeNames volumes,
                                                  const Seen& seen) {
  const VolumeBook::Edit edit = [&](VolumeGroup& now) -> Result<void> {
    if (volume_names(now) != volume_names(*group))
      return Error(errc::busy, "its volumes have changed");
    describe(now, volumes, seen);
    return {};
  };
  if (VolumeGroup next = *group; !edit(next) || next == *group) co_return Result<void>();
  co_return co_await book_.change(group, edit);
}

/// `groups` has the new volumes of each of `own`, and then those of new groups.
asio::awaitable<Result<void>> GroupFinder::write_groups(std::vector<GroupVersion> own,
                                                        std::vector<VolumeNames> groups,
                                                        Seen& seen) {
  // Volumes that are to join a group whose record cannot be written now. They stay where they are,
  // as they would otherwise have no record and no copies.
  VolumeNames unwritten;
  for (std::size_t i = 0; i < own.size(); ++i) {
    if (!guard_.may_describe(*own[i])) unwritten.insert(groups[i].begin(), groups[i].end());
  }
  Result<void> done;
  VolumeNames grouped;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    VolumeNames& volumes = groups[i];
    const bool is_new = i >= own.size(), may_write = is_new || guard_.may_describe(*own[i]);
    if (!is_new)
      std::ranges::set_intersection(volume_names(*own[i]), unwritten,
                                    std::inserter(volumes, volumes.end()));
    grouped.insert(volumes.begin(), volumes.end());
    const bool is_too_large = volumes.size() > most_volumes_of_a_group;
    Result<void> written;
    if (is_too_large) {
      written = Error(errc::too_large, "its containers share more than 256 volumes");
    } else if (is_new) {
      written = co_await create(volumes, seen);
    } else if (may_write) {
      written = co_await update(own[i], volumes, seen);
    }
    if (!may_write || (!written && !is_too_large)) unwritten.insert(volumes.begin(), volumes.end());
    if (written) continue;
    done = written;
    if (!is_new && !is_too_large) continue;
    for (const std::string& name : volumes)
      seen.complaints[name] =
          "the volume " + name + " has no standby and no backup yet: " + written.error().message;
  }
  if (done) grouped_ = std::move(grouped);
  co_return done;
}

asio::awaitable<Result<void>> GroupFinder::survey() {
  const KeyedMutex::Lock lock = co_await surveying_.lock("");
  if (met_first_peer_) co_await herd_.clock.sleep_until(*met_first_peer_ + records_known_after);
  const std::vector<GroupVersion> own = own_groups();
  Seen seen;
  Result<void> done = co_await mounted_.catch_up();
  if (done) done = co_await look(seen);
  const std::vector<VolumeNames> before = volumes_of_each(own);
  if (done && before != volumes_of_each(own_groups()))
    done = Error(errc::busy, "the records have changed meanwhile");
  std::vector<VolumeNames> groups;
  if (done) groups = regroup_keeping(staying_volumes(own, seen), before, seen.mounted, seen.wanted);
  if (done) done = co_await write_groups(own, std::move(groups), seen);
  std::erase_if(removed_, [this](const std::string& name) {
    return !grouped_.contains(name) || !mounted_.of({name}).empty();
  });
  warn(seen);
  if (!done || !own.empty() || !seen.complaints.empty()) {
    const TimePoint again = herd_.clock.now() + (done ? Duration(survey_interval) : survey_delay);
    due_ = std::min(due_.value_or(again), again);
    controller_.wake();
  }
  co_return done;
}

void GroupFinder::warn(const Seen& seen) {
  complaints_ = seen.complaints;
  for (const auto& [id, mounter] : mounted_.all()) {
    std::vector<std::string> texts;
    for (const auto& [name, writes] : mounter.volumes) {
      if (complaints_.contains(name)) texts.push_back(complaints_[name]);
    }
    herd_.warn_of(id, mounter.owner, fault_kinds::standby, join(texts, "; "));
  }
}

asio::awaitable<Result<GroupFinder::Pinned>> GroupFinder::pin(std::string volume) {
  pinned_->insert(volume);
  Pinned pinned;
  pinned.pin = std::shared_ptr<void>(
      nullptr, [all = pinned_, volume](void*) { all->erase(all->find(volume)); });
  co_await herd_.clock.sleep_until(herd_.started + records_known_after);
  if (auto done = co_await survey(); !done && !book_.with_volume(volume)) co_return done.error();
  for (const TimePoint deadline = herd_.clock.now() + longest_pinning;;) {
    pinned.group = book_.with_volume(volume);
    const bool is_own = pinned.group != nullptr && pinned.group->primary == herd_.settings.hostname;
    if (is_own && guard_.is_ready(*pinned.group)) co_return pinned;
    if (!is_own && complaints_.contains(volume))
      co_return Error(errc::declined, complaints_[volume]);
    if (!is_own)
      co_return Error(errc::not_found, herd_.settings.hostname + " has no volume " + volume);
    if (herd_.clock.now() > deadline)
      co_return Error(errc::declined, guard_.why_not_ready(*pinned.group));
    co_await herd_.clock.sleep_for(pin_look);
  }
}

}  // namespace dockherd::agent
