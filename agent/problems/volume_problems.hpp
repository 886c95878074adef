// Finds the problems of volumes, their standbys and their backups. Pure.
#pragma once

#include "agent/problems/survey.hpp"

namespace dockherd::agent {

/// A row of list-volumes.
struct VolumeRow {
  std::string name, host, owner;
  std::string kept;                ///< The volume whose earlier data it holds.
  std::vector<std::string> group;  ///< The volumes that are copied or backed up with it.
  std::vector<std::string> problems, standby_hosts;
  bool lacks_standbys = false, has_failing_backup = false;
  bool awaits_first_copy = false;  ///< Of a standby or a backup.
};
std::vector<VolumeRow> volume_rows_in(const json& rows);

void check_volumes(const std::vector<VolumeRow>& rows, Survey& survey);

/// An item of engine_api::volume_conflicts().
struct VolumeConflict {
  std::string name, home;
  std::map<std::string, std::int64_t> sizes;  ///< By host.
  std::size_t mounted_on = 0;
};
std::vector<VolumeConflict> volume_conflicts_in(const json& items);

void check_volume_conflicts(const std::vector<VolumeConflict>& conflicts, Survey& survey);

}  // namespace dockherd::agent
