// The records of volume groups as values, and whether this host may start containers on a volume.
// agent/controllers/standby writes both.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/runtime/volume_group.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

struct KnownGroup : VolumeGroup {
  Store::Version record;
  placement::VolumePolicy wanted;  ///< Its policy().
  bool guards = false;             ///< Its is_guarded().

  const std::string& key() const { return record->key; }
};
using GroupVersion = std::shared_ptr<const KnownGroup>;

struct VolumeObstacle {
  std::string why;
  bool passes = false;       ///< It is likely to be gone in seconds.
  std::string primary = {};  ///< Set when that is another host.
};

class VolumeBook {
 public:
  VolumeBook(Herd& herd, Store& store);

  /// By key. A record that cannot be read is logged and left out.
  const std::map<std::string, GroupVersion>& all() const { return groups_; }
  /// Null when there is none.
  GroupVersion find(const std::string& key) const;
  GroupVersion with_volume(const std::string& volume) const;
  /// What `dockherd volume label` has set.
  placement::VolumeLabels labels_set_for(const std::string& volume) const;
  /// Those that a failover will need.
  std::set<std::string> images() const;
  /// Whether the container is one of a host from which its volumes have failed over.
  bool is_left_behind(const std::string& container) const;

  using Edit = std::function<Result<void>(VolumeGroup& group)>;
  /// Fails when the group has been removed, or has got another primary since `known`. A group is
  /// removed when it has neither volumes nor former hosts.
  asio::awaitable<Result<void>> change(GroupVersion known, Edit edit);

  /// Why no container may start here with these volumes.
  std::optional<VolumeObstacle> obstacle_to(const std::vector<std::string>& volumes) const;
  /// Whether there can be none.
  bool is_idle() const;
  /// Before any create. Waits for an obstacle that passes.
  asio::awaitable<Result<void>> admit(const std::string& name, const json& body,
                                      TimePoint deadline) const;

  /// The primary's own word on one of its groups, in that epoch. Without any, it is closed.
  void set_obstacle(const VolumeGroup& group, std::optional<VolumeObstacle> obstacle);
  /// The volumes of which this host was the primary, and whose record it has not heard of; with
  /// why.
  void set_held(std::map<std::string, std::string> volumes);
  /// The volumes whose restore has not finished, by name.
  void set_restoring(std::map<std::string, VolumeObstacle> volumes);
  std::optional<VolumeObstacle> unfinished_restore_of(const std::string& volume) const;

  Signal<> changed;

 private:
  void refresh();
  std::optional<VolumeObstacle> obstacle_to(const std::string& volume) const;

  Herd& herd_;
  Store& store_;
  std::map<std::string, Store::Version> read_;
  std::map<std::string, GroupVersion> groups_, by_volume_;
  std::set<std::string> replaced_;
  /// By the group's id, with the epoch.
  std::map<std::string, std::pair<std::int64_t, std::optional<VolumeObstacle>>> obstacles_;
  std::map<std::string, std::string> held_;
  std::optional<std::map<std::string, VolumeObstacle>> restoring_;  ///< Unset until it is loaded.
  bool is_loaded_ = false;
};

}  // namespace dockherd::agent
