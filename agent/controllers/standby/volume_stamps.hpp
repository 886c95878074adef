// Finds volumes that have gone back in time, as after a snapshot is restored. Pure.
//
// Before a standby commits a round, the primary writes the round's moment beside each volume. These
// stamps are on the same disk as the data, so they are restored with it. A copy with a later moment
// than its stamp therefore has writes that the volume lacks.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "agent/runtime/volume_group.hpp"

namespace dockherd::agent {

/// The stamps of one volume in the current epoch.
struct VolumeStamps {
  /// Covers rounds that were sent without stamps: by an earlier release, or from an earlier volume
  /// of the same name.
  std::int64_t initial = 0;
  std::map<std::string, std::int64_t> sent = {};  ///< By standby.

  /// Reads the carrier's answer to `mark-of`.
  static VolumeStamps from_answer(const std::map<std::string, std::string, std::less<>>& values);
  std::int64_t latest() const;
};
using GroupStamps = std::map<std::string, VolumeStamps>;  ///< By volume.

struct CopyContents {
  CopyMoment moment{};  ///< Zeros if there is no complete copy.
  std::set<std::string> volumes = {};
};
using KnownCopies = std::map<std::string, CopyContents>;  ///< By standby.

/// Returns a standby whose copy is newer than one of the volumes, or an empty string. The copies
/// must have been known before the stamps were read, because a round may end in between.
std::string standby_with_newer_copy(const KnownCopies& copies, const GroupStamps& stamps,
                                    std::int64_t epoch);

}  // namespace dockherd::agent
