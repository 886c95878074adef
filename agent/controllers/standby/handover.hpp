// Gives volumes to another host while this one is there, so that nothing is lost: as part of a
// move, or as a failover that has been planned.
#pragma once

#include <string>
#include "agent/controllers/standby/group_finder.hpp"
#include "agent/controllers/standby/replicator.hpp"
#include "agent/runtime/replace/mover.hpp"

namespace dockherd::agent {

class Handover final : public StandbyPort {
 public:
  /// `mover` need not be constructed yet.
  Handover(Herd& herd, VolumeBook& book, const Daemons& daemons, PrimaryGuard& guard,
           GroupFinder& finder, Replicator& replicator, const Mover& mover, ControlLoop& loop);

  std::set<std::string> hosts_with_copy(const std::vector<std::string>& volumes) const override;
  asio::awaitable<Result<bool>> begin_move(const MoveRecord& record) override;
  asio::awaitable<Result<void>> update_copy(const MoveRecord& record,
                                            MoveProgress& progress) override;
  asio::awaitable<Result<void>> use_copy(const MoveRecord& record) override;
  asio::awaitable<Result<void>> finish_move(const MoveRecord& record) override;

  /// Stops the containers, sends the last changes, and fails over. The host need not be a standby.
  asio::awaitable<Result<void>> switch_over(std::string volume, std::string to,
                                            MoveProgress& progress) override;

 private:
  /// Those of this host.
  std::vector<GroupVersion> groups_with(const std::vector<std::string>& volumes) const;
  std::optional<Duration> reconcile();
  asio::awaitable<Result<void>> forget_move(GroupVersion group);
  asio::awaitable<Result<void>> wait_for_takeover(GroupVersion group);

  Herd& herd_;
  VolumeBook& book_;
  const Daemons& daemons_;
  PrimaryGuard& guard_;
  GroupFinder& finder_;
  Replicator& replicator_;
  const Mover& mover_;
  ControlLoop& loop_;
};

}  // namespace dockherd::agent
