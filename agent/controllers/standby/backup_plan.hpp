// When a backup is due, and what restic is told and answers. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>
#include "agent/runtime/volume_group.hpp"

namespace dockherd::agent {

/// When the next backup is due, in seconds since 1970; 0: never.
std::int64_t backup_due(const VolumeGroup& group, const placement::VolumePolicy& policy);
/// The same, but one that has failed is tried again only after a while.
std::int64_t next_backup_attempt(const VolumeGroup& group, const placement::VolumePolicy& policy);
/// The due time of a backup that is six hours late, or by which the next is due; else 0.
std::int64_t overdue_backup(const VolumeGroup& group, const placement::VolumePolicy& policy,
                            std::int64_t now);

struct Repository {
  std::map<std::string, std::string> variables;
  std::string folder;  ///< The host's, if the repository is one.

  /// The text without passwords and keys, which restic's errors may repeat.
  std::string without_secrets(std::string text) const;
};
/// Reads a secret with lines KEY=VALUE. `name` is for errors.
Result<Repository> read_repository(const std::string& text, const std::string& name);

/// Where a snapshot has a volume's files.
inline constexpr std::string_view snapshot_folder = "/dockherd/volumes/";

struct Snapshot {
  std::string id, time, herd, owner;
  std::vector<std::string> volumes;
  bool is_scheduled = false;
};
DOCKHERD_JSON_STRUCT(Snapshot, id, time, herd, owner, volumes, is_scheduled)

/// Of `restic snapshots --json`: those that a herd has made, oldest first.
std::vector<Snapshot> read_snapshots(std::string_view output);
/// `wanted`: the first digits of an id; empty or "latest": the last one. `volume` is for errors.
Result<Snapshot> snapshot_called(const std::vector<Snapshot>& snapshots, const std::string& wanted,
                                 const std::string& volume);
/// The id in the output of `restic backup --json`.
std::string snapshot_in(std::string_view output);

/// What a user must know before a restore into `volume`, in sentences. `host` has that volume, or
/// is empty.
std::vector<std::string> restore_notes(const std::string& volume, const std::string& host,
                                       bool is_host_there, bool has_standby_copy);

/// A backup or a restore takes all volumes of the group, and stops or freezes all its containers.
/// `user`: an operator; empty for an admin.
Result<void> check_owner(const VolumeGroup& group, const std::string& user);

/// Why restic has failed, in one line.
std::string restic_complaint(std::string_view output);

std::string backup_command(const VolumeGroup& group, const std::string& herd, bool is_scheduled);
/// Only of scheduled snapshots. Empty when all are kept.
std::string forget_command(const VolumeGroup& group, const std::string& herd);

}  // namespace dockherd::agent
