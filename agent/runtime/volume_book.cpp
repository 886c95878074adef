#include "agent/runtime/volume_book.hpp"

#include <algorithm>

#include "base/move_names.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds admission_look{20};

}  // namespace

VolumeBook::VolumeBook(Herd& herd, Store& store) : herd_(herd), store_(store) {
  store.changed().connect([this] { refresh(); });
}

void VolumeBook::refresh() {
  std::map<std::string, Store::Version> now;
  for (Store::Version& record : store_.all(volume_groups_prefix))
    now.emplace(record->key, std::move(record));
  if (now == read_) return;
  std::erase_if(groups_, [&now](const auto& each) { return !now.contains(each.first); });
  for (const auto& [key, record] : now) {
    if (read_[key] == record) continue;
    groups_.erase(key);
    const auto group = body_of<VolumeGroup>(*record);
    if (!group) herd_.log->warn("a record is left out error={}", group.error().message);
    if (group)
      groups_[key] = std::make_shared<KnownGroup>(
          KnownGroup{*group, record, group->policy(), group->is_guarded()});
  }
  read_ = std::move(now);
  by_volume_.clear();
  std::set<std::string> replaced, ids;
  for (const auto& [key, group] : groups_) {
    ids.insert(group->id);
    for (const auto& [name, volume] : group->volumes) by_volume_.emplace(name, group);
    for (const FormerHost& former : group->former) {
      if (group->record->is_sure)
        replaced.insert(former.containers.begin(), former.containers.end());
    }
  }
  std::erase_if(obstacles_, [&ids](const auto& each) { return !ids.contains(each.first); });
  if (std::exchange(replaced_, replaced) != replaced)
    herd_.events.containers_replaced.emit(replaced_);
  changed.emit();
}

GroupVersion VolumeBook::find(const std::string& key) const {
  const auto found = groups_.find(key);
  return found == groups_.end() ? nullptr : found->second;
}

GroupVersion VolumeBook::with_volume(const std::string& volume) const {
  const auto found = by_volume_.find(volume);
  return found == by_volume_.end() ? nullptr : found->second;
}

placement::VolumeLabels VolumeBook::labels_set_for(const std::string& volume) const {
  const Store::Version record = store_.find(volume_labels_prefix + volume);
  return record ? labels_in(member_at(record->body, {"labels"})) : placement::VolumeLabels();
}

std::set<std::string> VolumeBook::images() const {
  std::set<std::string> images;
  for (const auto& [key, group] : groups_) {
    for (const GroupContainer& container : group->containers) {
      if (!group->standbys.empty() && !container.image.empty())
        images.insert({container.image, container.image_id});
    }
  }
  return images;
}

bool VolumeBook::is_left_behind(const std::string& container) const {
  const auto has_it = [&container](const FormerHost& former) {
    return std::ranges::contains(former.containers, container);
  };
  return std::ranges::any_of(groups_, [&has_it](const auto& each) {
    return std::ranges::any_of(each.second->former, has_it);
  });
}

asio::awaitable<Result<void>> VolumeBook::change(GroupVersion known, Edit edit) {
  const RecordEdit on_body = [&](json& body) -> Result<void> {
    auto group = struct_from<VolumeGroup>(body, known->key());
    if (!group || group->id != known->id)
      return Error(errc::not_found, "the volume " + known->names() + " has no record any more");
    if (group->epoch != known->epoch)
      return Error(errc::declined, "the volume " + known->names() + " is on " + group->primary);
    if (auto done = edit(*group); !done) return done;
    group->note_used_hosts();
    body.update(*group);  // Members that later versions have added are kept.
    if (group->volumes.empty() && group->former.empty()) body = json();
    return {};
  };
  co_return co_await store_.change(known->key(), on_body);
}

void VolumeBook::set_obstacle(const VolumeGroup& group, std::optional<VolumeObstacle> obstacle) {
  obstacles_[group.id] = {group.epoch, std::move(obstacle)};
}

void VolumeBook::set_held(std::map<std::string, std::string> volumes) {
  held_ = std::move(volumes);
  is_loaded_ = true;
}

void VolumeBook::set_restoring(std::map<std::string, VolumeObstacle> volumes) {
  restoring_ = std::move(volumes);
}

std::optional<VolumeObstacle> VolumeBook::unfinished_restore_of(const std::string& volume) const {
  if (!restoring_ || !restoring_->contains(volume)) return std::nullopt;
  return restoring_->at(volume);
}

bool VolumeBook::is_idle() const {
  return is_loaded_ && groups_.empty() && held_.empty() && restoring_ && restoring_->empty();
}

std::optional<VolumeObstacle> VolumeBook::obstacle_to(const std::string& volume) const {
  const std::string subject = "the volume " + volume;
  const VolumeObstacle unconfirmed{
      subject + " has a standby, and the herd has yet to confirm that it is still on this host",
      true};
  if (!is_loaded_ || !restoring_) return VolumeObstacle{"this host's agent is starting", true};
  if (const auto held = held_.find(volume); held != held_.end())
    return VolumeObstacle{held->second, true};
  const GroupVersion group = with_volume(volume);
  const std::string& self = herd_.settings.hostname;
  // A task must go to the primary, whatever a restore has left on this host.
  const bool is_elsewhere = group != nullptr && group->guards && group->primary != self;
  if (auto obstacle = unfinished_restore_of(volume); obstacle && !is_elsewhere) return obstacle;
  if (group == nullptr) return std::nullopt;
  if (group->primary != self) {
    if (!group->guards) return std::nullopt;
    if (group->moving_to == self) return VolumeObstacle{subject + " is moving to this host", true};
    return VolumeObstacle{subject + " has a standby, and is on " + group->primary, false,
                          group->primary};
  }
  const auto own = obstacles_.find(group->id);
  if (own != obstacles_.end() && own->second.first == group->epoch) return own->second.second;
  return group->guards ? std::optional(unconfirmed) : std::nullopt;
}

std::optional<VolumeObstacle> VolumeBook::obstacle_to(
    const std::vector<std::string>& volumes) const {
  for (const std::string& volume : volumes) {
    if (auto obstacle = obstacle_to(volume)) return obstacle;
  }
  return std::nullopt;
}

asio::awaitable<Result<void>> VolumeBook::admit(const std::string& name, const json& body,
                                                TimePoint deadline) const {
  if (is_idle()) co_return Result<void>();
  json read = body;
  const auto rules = placement::read_create_rules(read);
  // A move tells the record itself.
  if (!rules || serves_a_move(name, text_at(body, {"Labels", move_label})))
    co_return Result<void>();
  for (;;) {
    const auto obstacle = obstacle_to(rules->volumes);
    if (!obstacle) co_return Result<void>();
    if (!obstacle->passes || herd_.clock.now() >= deadline)
      co_return Error(errc::declined, obstacle->why);
    co_await herd_.clock.sleep_for(admission_look);
  }
}

}  // namespace dockherd::agent
