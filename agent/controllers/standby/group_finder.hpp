// Finds the volumes of this host that ask for a standby or a backup, and keeps their records as the
// containers are.
#pragma once

#include <map>
#include <set>
#include <string>
#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/standby/group_plan.hpp"
#include "agent/controllers/standby/primary_guard.hpp"

namespace dockherd::agent {

class GroupFinder {
 public:
  GroupFinder(Herd& herd, Store& store, VolumeBook& book, MountedVolumes& mounted,
              const PrimaryGuard& guard, ControlLoop& loop);

  struct Pinned {
    GroupVersion group;
    std::shared_ptr<void> pin;
  };
  /// The volume has a record as long as the pin lives, whatever its labels say. Waits until its
  /// group can be copied.
  asio::awaitable<Result<Pinned>> pin(std::string volume);

  /// Writes the records now, with the containers that run at this moment.
  asio::awaitable<Result<void>> survey();

 private:
  struct Seen {
    std::map<std::string, GroupVolume> volumes;
    std::map<std::string, json> inspections;  // Of containers, by id.
    std::vector<VolumeNames> mounted;
    VolumeNames wanted;
    std::map<std::string, std::string> complaints;  // By volume.
  };

  std::optional<Duration> reconcile();
  std::vector<GroupVersion> own_groups() const;
  asio::awaitable<Result<void>> look(Seen& seen);
  asio::awaitable<Result<void>> look_at_volume(std::string name, std::vector<std::string> users,
                                               Seen& seen);
  asio::awaitable<Result<void>> look_at_users(Seen& seen);
  std::vector<VolumeNames> staying_volumes(const std::vector<GroupVersion>& groups,
                                           const Seen& seen) const;
  void describe(VolumeGroup& group, const VolumeNames& volumes, const Seen& seen) const;
  bool may_have_lost_its_records() const;
  asio::awaitable<Result<void>> create(VolumeNames volumes, const Seen& seen);
  asio::awaitable<Result<void>> update(GroupVersion group, VolumeNames volumes, const Seen& seen);
  asio::awaitable<Result<void>> write_groups(std::vector<GroupVersion> own,
                                             std::vector<VolumeNames> groups, Seen& seen);
  void warn(const Seen& seen);

  Herd& herd_;
  Store& store_;
  VolumeBook& book_;
  MountedVolumes& mounted_;
  const PrimaryGuard& guard_;
  ControlLoop& loop_;
  ControlLoop::Controller& controller_;
  std::optional<TimePoint> met_first_peer_;
  KeyedMutex surveying_;
  std::optional<TimePoint> due_;
  std::vector<Store::Version> labels_set_;
  /// Shared with the pins, which may outlive this object at shutdown.
  std::shared_ptr<std::multiset<std::string>> pinned_ =
      std::make_shared<std::multiset<std::string>>();
  VolumeNames grouped_;  // Those that were last in a group of this host.
  VolumeNames removed_;  // Those of them that were removed. A new one of that name is another.
  std::map<std::string, std::string> complaints_;
};

}  // namespace dockherd::agent
