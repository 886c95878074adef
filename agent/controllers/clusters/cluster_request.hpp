// Reads what a user wants of a cluster, from the fields of create-cluster or from a Compose file.
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "agent/controllers/jobs/job.hpp"
#include "agent/controllers/workloads/cluster.hpp"

namespace dockherd::agent {

struct ClusterRequest {
  std::map<std::string, ClusterService> services;
  std::map<std::string, Job> jobs;                      ///< By their own names: "flood-measure".
  std::map<std::string, std::string> external_volumes;  ///< Their names, by those in the file.
  std::string share;
  bool starts = true;
  /// The workspace's template, and an image in place of the template's.
  std::string workspace, workspace_image;
  std::optional<std::int64_t> idle, lifetime;  ///< Nothing: the herd's default.
};

Result<ClusterRequest> read_cluster(const json& action);
/// Fails with all keys that are not supported.
Result<ClusterRequest> read_compose(const json& written, const Workload& cluster);

}  // namespace dockherd::agent
