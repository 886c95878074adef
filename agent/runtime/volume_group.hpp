// The record of volumes that have standby copies or backups. The volumes of one container are one
// group, and so are those of containers that share a volume. Pure.
//
// It says which host is in charge of them. A round is not recorded here: each copy knows its own
// age.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/json_structs.hpp"
#include "placement/volume_policy.hpp"

namespace dockherd::agent {

inline const std::string volume_groups_prefix = "volumes/";
/// Before a volume's name: {"labels"} that `dockherd volume label` has put over its own.
inline const std::string volume_labels_prefix = "volume-labels/";

struct GroupVolume {
  placement::VolumeLabels labels;  ///< Docker's, without its home.
  placement::VolumeLabels given;   ///< The policy labels of its newest mount; else its own.
  placement::VolumeLabels policy;  ///< Those, and over them what `dockherd volume label` has set.
  bool is_marked = false;          ///< The primary's volume has VolumeGroup::mark().

  bool operator==(const GroupVolume&) const = default;
};
DOCKHERD_JSON_STRUCT(GroupVolume, labels, given, policy, is_marked)

struct GroupContainer {
  std::string id, name;
  std::string image, image_id;
  std::string service;  ///< That of a task, which its service replaces.
  json body;            ///< To create it again; null for a task and for the herd's own.
  bool runs = false;
  std::vector<std::string> folders;  ///< Those of its host that it mounts. They are not copied.

  bool operator==(const GroupContainer&) const = default;
};
DOCKHERD_JSON_STRUCT(GroupContainer, id, name, image, image_id, service, body, runs, folders)

/// Orders copies: the epoch of the primary, and milliseconds since 1970 by its clock.
using CopyMoment = std::pair<std::int64_t, std::int64_t>;
/// The moment of the copy that an old primary makes of its own files after a handover.
inline constexpr std::int64_t handed_over_moment = 1;

struct StandbyHost {
  std::string host;
  bool is_whole = false;
  bool is_late = false;  ///< Nothing fails over to it by itself.
  /// Its copy is not newer than this, so a failover need not wait to hear from it. Zeros: not
  /// known.
  CopyMoment at_most{};
  /// The primary has sent rounds to other standbys before it could compare this copy with its
  /// volumes. If those were restored from a snapshot, the copy has writes that the rounds lack.
  bool is_unseen = false;

  bool operator==(const StandbyHost&) const = default;
};
DOCKHERD_JSON_STRUCT(StandbyHost, host, is_whole, is_late, at_most, is_unseen)

/// A host whose data a failover has left behind. It puts that aside when it returns.
struct FormerHost {
  std::string host;
  std::int64_t since = 0;  ///< Seconds since 1970.
  std::set<std::string> volumes;
  std::vector<std::string> containers;  ///< Their ids.
  bool was_primary = false;
  bool has_copy = false;     ///< A standby's, which may be newer than the one that was chosen.
  bool is_copied = false;    ///< The new primary has all of its data.
  bool has_stopped = false;  ///< Its containers are gone.
  std::int64_t epoch = 0;    ///< The one that began with that failover.

  bool operator==(const FormerHost&) const = default;
};
DOCKHERD_JSON_STRUCT(FormerHost, host, since, volumes, containers, was_primary, has_copy, is_copied,
                     has_stopped, epoch)

/// Times are seconds since 1970.
struct BackupStatus {
  std::int64_t scheduled = 0;  ///< Since when there is a schedule.
  std::int64_t succeeded = 0, attempted = 0;
  std::string snapshot, error;
  std::int64_t told_overdue = 0;  ///< The due time of which the webhook was last told.

  bool operator==(const BackupStatus&) const = default;
};
DOCKHERD_JSON_STRUCT(BackupStatus, scheduled, succeeded, attempted, snapshot, error, told_overdue)

struct VolumeGroup {
  std::string id;     ///< 12 hexadecimal digits, in the names of its helpers.
  std::string owner;  ///< That of all its volumes and containers; else empty.
  std::string primary;
  std::int64_t epoch = 1;  ///< Grows with each new primary.

  /// Each write by which the primary confirms that it still is. When the count has not changed for
  /// `failover_after` seconds, the primary has stopped the containers. 0: it does not stop them.
  std::int64_t renewals = 0, failover_after = 0;
  /// Follows `renewals` while the primary stamps its rounds. An older agent sends rounds without
  /// stamps, and raises only `renewals` before it does.
  std::int64_t stamped_renewals = -1;

  std::map<std::string, GroupVolume> volumes;
  std::vector<GroupContainer> containers;  ///< Oldest first.
  std::vector<StandbyHost> standbys;
  std::vector<FormerHost> former;
  /// By host, the last round that it was sent before it failed, was replaced or got a new primary.
  /// A new standby starts as "unfinished". The next commit or the copy's removal erases the entry.
  std::map<std::string, CopyMoment> last_sent;

  // What is left of a failover.
  bool is_promoting = false;  ///< The primary has yet to put its copy into the volumes.
  bool needs_home = false;    ///< Other hosts have yet to learn where the volumes are.
  std::vector<GroupContainer> to_start;

  std::string moving_to, move;  ///< While a move is under way: its target, and its id.
  /// A restore is replacing volumes that have no standby, or has broken off while it did.
  bool is_restoring = false;
  BackupStatus backup;
  std::set<std::string> used;  ///< All hosts above, which `forget` looks for.

  bool operator==(const VolumeGroup&) const = default;

  placement::VolumePolicy policy() const;
  /// "db, wal".
  std::string names() const;
  std::string mark(std::int64_t of_epoch) const { return id + "-" + std::to_string(of_epoch); }
  /// On a standby. The prefix is one that all releases hide, and spare in prunes.
  std::string copy_volume() const { return "dockherd-storage-standby-" + id; }
  /// Whether containers may mount its volumes on the primary only.
  bool is_guarded() const;
  /// Whether the primary has work left from a failover. Only this record says so, and therefore
  /// no volume may leave the group until that work is done.
  bool is_being_taken_over() const { return is_promoting || needs_home || !to_start.empty(); }
  /// Whether the stamps beside the primary's volumes cover all rounds of this epoch.
  bool is_stamped() const { return stamped_renewals == renewals; }

  const StandbyHost* standby_on(const std::string& host) const;
  StandbyHost* standby_on(const std::string& host);
  const FormerHost* former_on(const std::string& host) const;
  /// Only the record changes: the new primary marks its volumes, and begins its own lease.
  void give_to(const std::string& host);
  void note_used_hosts();
};
DOCKHERD_JSON_STRUCT(VolumeGroup, id, owner, primary, epoch, renewals, failover_after,
                     stamped_renewals, volumes, containers, standbys, former, last_sent,
                     is_promoting, needs_home, to_start, moving_to, move, is_restoring, backup,
                     used)

/// Whether Docker has made the name up.
bool is_anonymous_volume(std::string_view name);

}  // namespace dockherd::agent
