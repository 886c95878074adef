// Which copy takes over, and what the record says then. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include "agent/runtime/volume_group.hpp"

namespace dockherd::agent {

/// What a host says of its copy.
struct CopyReport {
  CopyMoment moment{};  ///< Zeros: it has no whole one.
  double age = 0;       ///< Seconds.
  std::int64_t size = 0;
  std::set<std::string> volumes;
  bool is_closed = false;                     ///< A move or a failover has begun to use it.
  bool has_containers = false;                ///< With their names, on the group's volumes.
  std::set<std::string> missing_images = {};  ///< Of the group's containers.
};
DOCKHERD_JSON_STRUCT(CopyReport, moment, age, size, volumes, is_closed, has_containers,
                     missing_images)

struct FailoverFacts {
  std::map<std::string, CopyReport> reports;  ///< Of the hosts that have answered.
  std::set<std::string> forgotten = {};
  std::string wanted = {};  ///< The host that a user has named, whatever the others have.
  bool is_automatic = false;
  std::map<std::string, std::string> errors = {};  ///< Of hosts that are there, and have no report.
};

struct FailoverChoice {
  std::string host;
  CopyReport copy = {};
  bool has_moved = false;  ///< A move has brought all data and the containers there already.
  /// Hosts whose copies may be newer. They keep them under other names.
  std::set<std::string> passed_over = {};
};

/// The standbys that have StandbyHost::is_unseen.
std::set<std::string> recorded_as_unseen(const VolumeGroup& group, const std::string& except);

/// The newest copy. Fails when a host that has not answered may have a newer one.
Result<FailoverChoice> choose_copy(const VolumeGroup& group, const FailoverFacts& facts);

/// These standbys leave the group, and keep their copies under other names.
void pass_over(VolumeGroup& group, const std::set<std::string>& standbys, std::int64_t now);

/// `is_copied`: the old primary has stopped its containers, and has sent all their changes.
void fail_over(VolumeGroup& group, const FailoverChoice& choice, bool is_copied, std::int64_t now);

/// Docker's anonymous volumes have no owner, so no operator may name them in a create. Takes those
/// of the group out of a container's HostConfig, and returns them as Mounts for the agent to add.
std::vector<json> take_anonymous_mounts(json& host_config, const VolumeGroup& group);

/// A sentence for each link to, or namespace or volumes of, a container that does not fail over.
std::vector<std::string> missing_partners(const VolumeGroup& group, bool of_running_only = false);

/// What the new host will not have, in sentences.
std::vector<std::string> failover_notes(const VolumeGroup& group, const FailoverChoice& choice);

}  // namespace dockherd::agent
