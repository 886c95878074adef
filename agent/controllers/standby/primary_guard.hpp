// Decides whether this host may use the volumes of which it is the primary. It confirms that with
// the record's hosts, checks that the volumes are still the same, and stops the containers when its
// lease ends.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/standby/fence.hpp"
#include "agent/controllers/standby/lease.hpp"
#include "agent/controllers/standby/mounted_volumes.hpp"
#include "agent/controllers/standby/volume_stamps.hpp"
#include "agent/controllers/standby/volume_tools.hpp"
#include "agent/runtime/own_containers.hpp"
#include "agent/runtime/volume_book.hpp"
#include "agent/store/local_store.hpp"

namespace dockherd::agent {

/// Kept on this host, so that an agent that starts while it is cut off knows what to guard.
struct PrimaryNote {
  std::string key, id;
  std::int64_t epoch = 0, failover_after = 0;
  std::set<std::string> volumes;
  std::vector<std::string> hosts;    ///< Those of the record.
  std::vector<std::string> stopped;  ///< Containers that are to be started again.

  bool operator==(const PrimaryNote&) const = default;
};
DOCKHERD_JSON_STRUCT(PrimaryNote, key, id, epoch, failover_after, volumes, hosts, stopped)

class PrimaryGuard {
 public:
  PrimaryGuard(Herd& herd, Store& store, LocalStore& local, VolumeBook& book,
               const Daemons& daemons, const OwnContainers& containers, MountedVolumes& mounted,
               VolumeTools& tools, Fence& fence, ControlLoop& loop);
  void start();

  bool is_loaded() const { return is_loaded_; }
  /// The fence notices a daemon that hangs sooner than the agent's pings do.
  bool has_working_daemon() const { return herd_.own_status().daemon_up && !fence_.is_stuck(); }
  bool awaits_record_of(const std::string& volume) const { return held_.contains(volume); }
  /// The record's hosts have said so since this agent's start.
  bool is_confirmed(const KnownGroup& group) const;
  /// The record may be changed to what this host has.
  bool may_describe(const KnownGroup& group) const;
  /// Its volumes can be copied.
  bool is_ready(const KnownGroup& group) const { return why_not_ready(group).empty(); }
  std::string why_not_ready(const KnownGroup& group) const;
  bool has_lost_volumes(const VolumeGroup& group) const;
  /// The same, without volumes that are only older than a standby.
  bool has_missing_volumes(const VolumeGroup& group) const;
  /// Whether other hosts may be told that the volumes are here. One lost volume does not prevent
  /// that, as the others are intact.
  bool may_announce(const KnownGroup& group) const;
  /// Whether it has stopped the container, and will start it again.
  bool has_stopped(const std::string& container) const;

  /// As long as the result lives, no container of the group is started. Null: that is so already.
  std::shared_ptr<void> suspend(const KnownGroup& group, std::string why);
  /// Ends a suspension at once; otherwise the next look at the group does.
  void resume(const KnownGroup& group, std::shared_ptr<void> suspension);
  bool is_suspended(const KnownGroup& group) const;
  /// With their own grace periods. They run again when nothing is in their way.
  asio::awaitable<Result<void>> stop_containers(GroupVersion group);
  /// The ids of those that it has stopped. It will not start them again.
  asio::awaitable<std::vector<std::string>> give_up_stopped(GroupVersion group);
  /// Nothing starts until its volumes' marks have been checked.
  void doubt_volumes(const KnownGroup& group);
  /// Nothing starts until the record's hosts have confirmed this host again, after the suspension.
  void doubt(const KnownGroup& group);
  /// After a round has failed: the containers may still be frozen, or a volume gone.
  void check_again(const KnownGroup& group);
  /// Records what a standby has.
  void note_copy(const KnownGroup& group, const std::string& standby, CopyContents copy);
  /// Fails when a standby has newer data than this host. The volumes then count as lost.
  asio::awaitable<Result<void>> compare_with_copies(GroupVersion group, VolumeTool& tool);
  /// Those whose copies this agent has not compared with the volumes, or has found to be newer.
  std::set<std::string> unseen_standbys(const VolumeGroup& group) const;
  /// Zeros for a copy that this agent has not seen, and while any copy is newer than the volumes.
  CopyMoment moment_of_copy(const VolumeGroup& group, const std::string& standby) const;
  /// The latest moment of any stamp or copy that this agent has seen.
  std::int64_t latest_moment(const VolumeGroup& group) const;

  /// Two freezes of one group must not overlap. By its key.
  KeyedMutex freezing;

 private:
  struct Guarded {
    PrimaryNote note, stored;
    std::string stored_as;
    Lease lease;
    std::int64_t confirmed = 0, checked = 0, promoted = 0;  // Epochs.
    TimePoint renewed{};
    std::optional<TimePoint> hosts_there_since;
    bool is_in_doubt = false, needs_thaw = false, needs_check = false;
    std::set<std::string> lost, removed;  // Volumes; the second on a user's order.
    std::set<std::string> intact;  // Volumes that had their mark, and have not been removed since.
    KnownCopies copies;
    std::int64_t latest_moment = 0;
    std::string newer_on;       // A standby whose copy is newer than the volumes.
    std::int64_t removals = 0;  // Counts the daemon's events and users' orders.
    std::weak_ptr<std::string> suspension;

    void forget_check() {
      checked = 0;
      intact.clear();
    }
  };
  using Entry = std::shared_ptr<Guarded>;

  asio::awaitable<void> load();
  std::optional<Duration> reconcile();
  bool is_over(Guarded& guarded, const GroupVersion& group) const;
  void tend(const Entry& entry, const GroupVersion& group);
  Fence::Deadlines kill_times() const;
  std::vector<Mounter> note_stopping(Guarded& guarded) const;
  Duration lease_wanted(const KnownGroup& group) const;
  const Guarded* find(const VolumeGroup& group) const;
  std::optional<VolumeObstacle> obstacle_of(const Guarded& guarded, const KnownGroup& group) const;
  std::string why_unconfirmed(const Guarded& guarded) const;
  void note_removal(const std::string& volume);
  bool is_removable(const Guarded& guarded, const KnownGroup& group,
                    const std::string& volume) const;
  bool awaits_check(const std::string& volume) const;
  std::map<std::string, Entry> removable_volumes() const;
  asio::awaitable<engine_api::VolumeRemoved> before_removal(std::string volume, TimePoint deadline);

  asio::awaitable<Result<void>> store_note(Entry entry);
  asio::awaitable<Result<void>> drop(Entry entry);
  asio::awaitable<Result<void>> renew(Entry entry, GroupVersion group);
  asio::awaitable<Result<void>> thaw(Entry entry);
  asio::awaitable<void> ask_for_copies(GroupVersion group);
  asio::awaitable<Result<GroupStamps>> read_stamps(Entry entry, GroupVersion group,
                                                   VolumeTool& tool);
  asio::awaitable<Result<void>> compare_with_standbys(Entry entry, GroupVersion group,
                                                      VolumeTool& tool);
  void set_newer_on(Guarded& guarded, const KnownGroup& group, const std::string& standby);
  asio::awaitable<Result<void>> begin_stamps(Entry entry, std::set<std::string> volumes,
                                             VolumeTool& tool);
  bool can_do_without(const KnownGroup& group, const std::set<std::string>& volumes) const;
  asio::awaitable<Result<void>> check(Entry entry, GroupVersion group);
  asio::awaitable<Result<void>> stop_all(Entry entry, std::optional<std::chrono::seconds> grace);
  asio::awaitable<Result<void>> start_again(Entry entry);
  asio::awaitable<Result<void>> drop_labels(std::string volume);

  Herd& herd_;
  Store& store_;
  VolumeBook& book_;
  const Daemons& daemons_;
  const OwnContainers& containers_;
  MountedVolumes& mounted_;
  VolumeTools& tools_;
  ControlLoop& loop_;
  ControlLoop::Controller& controller_;
  LocalStore& local_;
  KeyedMutex storing_;
  Fence& fence_;
  std::map<std::string, Entry> guarded_;  // By the group's id.
  std::map<std::string, std::string> held_;
  bool is_loaded_ = false;
};

}  // namespace dockherd::agent
