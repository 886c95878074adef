// What a volume asks for by its labels: standby copies, failover and backups. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include "base/error.hpp"

namespace dockherd::placement {

inline constexpr const char* standby_label = "dockherd.standby";
inline constexpr const char* standby_interval_label = "dockherd.standby.interval";
inline constexpr const char* standby_freeze_label = "dockherd.standby.freeze";
inline constexpr const char* failover_label = "dockherd.failover";
inline constexpr const char* failover_after_label = "dockherd.failover.after";
inline constexpr const char* backup_label = "dockherd.backup";
inline constexpr const char* backup_keep_label = "dockherd.backup.keep";
inline constexpr const char* backup_secret_label = "dockherd.backup.secret";

/// On a volume that has what a failover or a restore has replaced: the name that it had.
inline constexpr const char* kept_label = "dockherd.kept";

/// The usual secret with restic's variables. The names of all others begin so.
inline constexpr const char* backup_secret = "dockherd-backup";

using VolumeLabels = std::map<std::string, std::string>;

struct VolumePolicy {
  std::int64_t standbys = 0;
  std::chrono::milliseconds interval{30'000};
  std::chrono::milliseconds longest_freeze{10'000};
  bool fails_over_itself = false;
  std::chrono::seconds failover_after{300};
  std::string backup;  ///< A Schedule; empty: none.
  /// By the words of restic's --keep options; empty: all snapshots are kept.
  std::map<std::string, std::int64_t> keep{{"daily", 7}, {"weekly", 4}, {"monthly", 6}};
  std::string secret = backup_secret;

  bool asks_for_anything() const { return standbys > 0 || !backup.empty(); }
};

/// Those of the labels that are read here, and their misspellings.
VolumeLabels policy_labels_in(const VolumeLabels& labels);

/// For the labels of a container or a service: that one of them belongs on a volume; else empty.
std::string misplaced_label_warning(const VolumeLabels& labels);

/// The error names the label, and what it may be.
Result<VolumePolicy> read_volume_policy(const VolumeLabels& labels);

/// For volumes that are copied together: what the more demanding one asks for.
VolumePolicy stricter(VolumePolicy one, const VolumePolicy& other);

}  // namespace dockherd::placement
