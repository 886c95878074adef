// Copies a moving container's volumes, from a volume sync container on the old host to one on the
// new.
#pragma once

#include "agent/runtime/replace/move_plan.hpp"
#include "agent/runtime/replace/move_status.hpp"
#include "agent/runtime/replace/standby_port.hpp"
#include "agent/runtime/replace/volume_sync.hpp"

namespace dockherd::agent {

/// The body that creates a volume like this one. `home` replaces its home label, unless it is
/// empty.
json volume_like(const json& volume, const std::string& home);
/// The home label in a volume's inspection.
std::string home_of_volume(const json& volume);

/// Lifecycle: call the methods in their order here. The arguments outlive it.
class VolumeCopy {
 public:
  VolumeCopy(const HostDaemon& from, const HostDaemon& to, const MoveRecord& record,
             MoveProgress& progress, StandbyPort& standbys)
      : from_(from),
        to_(to),
        record_(record),
        progress_(progress),
        standbys_(standbys),
        sender_(from),
        receiver_(to) {}

  /// Creates the volumes on the new host. An empty volume of the same name there is replaced; any
  /// other is an error.
  asio::awaitable<Result<void>> prepare(const MovePlan& plan);
  /// While the container runs: round after round, as long as they become shorter. May be left out.
  asio::awaitable<Result<void>> copy_ahead();
  asio::awaitable<Result<void>> copy_rest();
  /// How many containers of its own mount the old volumes.
  std::size_t helpers() const { return uses_standby_ ? 0 : 1; }

 private:
  asio::awaitable<Result<void>> remove_if_empty(const json& volume, const json& host_config);
  asio::awaitable<Result<void>> copy_round(std::string_view order);

  const HostDaemon& from_;
  const HostDaemon& to_;
  const MoveRecord& record_;
  MoveProgress& progress_;
  StandbyPort& standbys_;
  VolumeSync sender_, receiver_;
  bool uses_standby_ = false;  // The new host has a copy.
};

/// Fails when somebody has removed a copy, and Docker has made an empty volume in its place.
asio::awaitable<Result<void>> check_copies(const HostDaemon& to, const MoveRecord& record);

}  // namespace dockherd::agent
