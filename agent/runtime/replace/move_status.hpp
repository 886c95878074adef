// What is known of a move or an update, and the row that clients get of it. Pure.
#pragma once

#include <memory>

#include "agent/actions/actions.hpp"
#include "base/clock.hpp"

namespace dockherd::agent {

struct MoveProgress {
  std::string step;               ///< "copying its volumes".
  std::uint64_t bytes = 0;        ///< Files and volumes, so far.
  std::uint64_t total_bytes = 0;  ///< As far as it is known.
  TimePoint copying_since{};
  Duration downtime{};  ///< From the old one's stop to the new one's start.
};

enum class MoveState { planned, waiting, moving, undecided, moved, updated, current, failed };

struct VolumeSizing;

struct MoveStatus {
  std::string id, name, owner, from, to;
  std::string image;                     ///< Of an update.
  bool is_volume = false;                ///< One that no container mounts. Its id is "volume:NAME".
  bool is_served = false;                ///< A volume with a cluster's shared files.
  std::shared_ptr<VolumeSizing> sizing;  ///< For a volume: the shared measurement of sizes.
  MoveOptions options;
  trust::Principal user;  ///< Who has asked for it.
  MoveState state = MoveState::waiting;
  MoveProgress progress;
  std::string stops_because, error, remark;

  bool has_ended() const { return state >= MoveState::moved; }
  json row(TimePoint now) const;
};

/// For a dry run. `reread`: bytes that are compared after the stop; `sent`: those that are copied
/// then.
Duration estimate_downtime(std::uint64_t reread, std::uint64_t sent);

}  // namespace dockherd::agent
