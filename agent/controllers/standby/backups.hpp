// Backs this host's volumes up. restic reads a copy, which is the volumes at one moment however
// long that takes: a standby's, or else one on this host that is removed afterwards.
#pragma once

#include <set>
#include <string>
#include "agent/controllers/standby/copy_holder.hpp"
#include "agent/controllers/standby/group_finder.hpp"
#include "agent/controllers/standby/replicator.hpp"
#include "agent/controllers/standby/restic.hpp"
#include "agent/controllers/standby/volume_operations.hpp"

namespace dockherd::agent {

class Backups {
 public:
  /// `restic` is never opened, but copied for each run.
  Backups(Herd& herd, Store& store, VolumeBook& book, const Daemons& daemons,
          const PrimaryGuard& guard, GroupFinder& finder, Replicator& replicator,
          CopyHolder& copies, const Restic& restic, Webhook& webhook, ControlLoop& loop);

  /// On the primary. The volume needs no label. Returns {"snapshot", "volumes"}.
  asio::awaitable<Result<json>> back_up(std::string volume, std::string secret, std::string user,
                                        MoveProgress& progress);
  /// On the host of a copy. Returns {"snapshot", "warning"}.
  asio::awaitable<Result<json>> save_copy(GroupVersion group, std::string secret,
                                          bool is_scheduled);

  bool is_under_way(const VolumeGroup& group) const { return under_way_.contains(group.id); }
  /// Why the next one will fail; else empty.
  std::string problem(const KnownGroup& group) const;

 private:
  std::optional<Duration> reconcile();
  asio::awaitable<Result<void>> back_up_on_schedule(GroupVersion group);
  asio::awaitable<Result<json>> run(GroupVersion group, std::string secret, bool is_scheduled,
                                    MoveProgress& progress);
  asio::awaitable<Result<json>> save_own_copy(GroupVersion group, std::string secret,
                                              bool is_scheduled, MoveProgress& progress);

  Herd& herd_;
  Store& store_;
  VolumeBook& book_;
  const Daemons& daemons_;
  const PrimaryGuard& guard_;
  GroupFinder& finder_;
  Replicator& replicator_;
  CopyHolder& copies_;
  const Restic& restic_;
  Webhook& webhook_;
  ControlLoop& loop_;
  std::set<std::string> under_way_;  // The ids of groups.
  std::size_t scheduled_under_way_ = 0;
};

}  // namespace dockherd::agent
