// What a drained host has besides its containers. Volumes that no container mounts move, and what
// cannot go is named as a move that has failed.
#pragma once

#include <string>
#include <vector>

#include "agent/runtime/replace/move_plan.hpp"
#include "agent/runtime/replace/move_record.hpp"
#include "agent/runtime/replace/move_status.hpp"
#include "agent/runtime/replace/standby_port.hpp"
#include "agent/state/host_daemon.hpp"
#include "base/shared_end.hpp"

namespace dockherd::agent {

/// One count of this host's volumes, which all moves of a drain share.
struct VolumeSizing {
  explicit VolumeSizing(std::shared_ptr<SharedEnd> counted) : end(std::move(counted)) {}
  bool is_empty(const std::string& volume) const {
    return sizes && (!sizes->contains(volume) || sizes->at(volume) == 0);
  }
  std::shared_ptr<SharedEnd> end;
  Result<VolumeSizes> sizes = Error();
};

MoveStatus new_volume_move(const Herd& herd, const std::string& volume);

/// Data of a job or a cluster that is on this host alone.
struct WorkloadData {
  std::string volume;
  std::string what;    ///< "the results of the job sim".
  std::string advice;  ///< How to save it; empty: it can move.
};

/// A move for each named volume that has data or its home here, and one for each of
/// `of_workloads` that exists: a failed one unless it can move. Changes nothing.
asio::awaitable<Result<std::vector<MoveStatus>>> data_without_containers(
    Herd& herd, const Daemons& daemons, std::vector<WorkloadData> of_workloads);

/// The plan `is_current` when there is nothing to move. Fails when the volume has data, and the
/// contents that count are another host's. Hosts that do not know the volume get an empty one that
/// names this host as its home: so if the move fails, and this host never comes back, nobody gets
/// an empty volume without a word.
asio::awaitable<Result<MovePlan>> plan_unused_volume(Herd& herd, const Daemons& daemons,
                                                     MoveStatus& move);

/// The arguments outlive the call.
asio::awaitable<Result<void>> copy_unused_volume(const HostDaemon& from, const HostDaemon& to,
                                                 const MovePlan& plan, const MoveRecord& record,
                                                 MoveProgress& progress, StandbyPort& standbys);

}  // namespace dockherd::agent
