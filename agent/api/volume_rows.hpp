// The rows of list-volumes. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>
#include "agent/controllers/standby/copy_holder.hpp"
#include "agent/controllers/standby/replicator.hpp"
#include "engine_api/volumes/volume_contents.hpp"

namespace dockherd::agent {

/// What a primary says of a group.
struct GroupStatus {
  std::map<std::string, StandbyReport> standbys;
  std::vector<std::string> problems;
  bool has_lost_volumes = false, is_backing_up = false;
  std::set<std::string> services;  ///< Those of which a task runs on the volumes.
};
DOCKHERD_JSON_STRUCT(GroupStatus, standbys, problems, has_lost_volumes, is_backing_up, services)

struct HostVolumeStatus {
  std::map<std::string, GroupStatus> groups;  ///< By key.
  std::vector<CopyNote> leftovers;
};
DOCKHERD_JSON_STRUCT(HostVolumeStatus, groups, leftovers)

json empty_volume_row(const std::string& name);

/// By name, the volumes of all hosts. `lists`: their answers to GET /volumes. A volume is where
/// containers mount it, else where it has data, else at its home.
std::map<std::string, json> plain_volume_rows(
    const std::vector<engine_api::HostAnswer>& lists,
    const std::map<std::string, engine_api::VolumeUsages>& usages);

struct GroupSight {
  const KnownGroup& group;
  std::optional<GroupStatus> status;              ///< Nothing: its primary has not answered.
  std::map<std::string, CopyReport> copies = {};  ///< Then what its standbys say.
  std::set<std::string> forgotten = {};           ///< Of all hosts in its record.
  std::int64_t now = 0;
  bool are_sizes_new = false;   ///< Otherwise a standby's size is the better figure.
  bool is_primary_away = true;  ///< Otherwise its agent is there, and only its daemon may be down.
};

/// Adds to the row of one of its volumes what the herd keeps of it.
void add_group_to_row(json& row, const std::string& volume, const GroupSight& sight);

json leftover_row(const std::string& host, const CopyNote& copy);

}  // namespace dockherd::agent
