// Protects a copy that is newer than its primary knows, which happens when a virtual machine is
// restored with its memory. The primary notes the last round that it knows of in the record, and
// the copy's host compares that with the copy before it removes or overwrites it. Pure.
#pragma once

#include <optional>
#include <string>
#include "agent/controllers/standby/failover_plan.hpp"

namespace dockherd::agent {

/// What the primary's agent knows of a copy.
struct KnownCopy {
  std::optional<CopyMoment> latest;  ///< None: it has not been reached. Zeros: it is unfinished.
  bool is_whole = false;
};

/// Adds a standby, and notes its copy as unfinished unless the host has a note already. The primary
/// removes the note before it commits a round, so a copy with that note has had none since then.
void add_standby(VolumeGroup& group, const std::string& host);

/// Writes VolumeGroup::last_sent for the host.
void note_last_round(VolumeGroup& group, const std::string& host, std::optional<CopyMoment> latest);

/// Removes a standby from the record, so that its host deletes only a copy that has nothing new.
void drop_standby(VolumeGroup& group, const std::string& host, KnownCopy copy, std::int64_t now);

/// Whether the copy has a round that the primary did not know of when it wrote the note.
bool has_forgotten_round(const VolumeGroup& group, const std::string& host, const CopyReport& copy);

/// Whether the note says that the host's first copy was never finished.
bool is_noted_as_unfinished(const VolumeGroup& group, const std::string& host);

}  // namespace dockherd::agent
