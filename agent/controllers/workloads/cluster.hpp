// A cluster's record, and the containers that follow from it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "agent/controllers/workloads/workload.hpp"
#include "base/workload_names.hpp"

namespace dockherd::agent {

inline constexpr const char* workspace_service = "workspace";
inline constexpr std::int64_t most_nodes = 1'000;

inline std::string network_of_cluster(const std::string& name) {
  return "cluster-" + name;
}

inline std::string shared_volume_of(const std::string& cluster_id) {
  return "dockherd-shared-" + cluster_id;
}

/// The volume with the files themselves, on the cluster's home.
inline std::string home_volume_of(const std::string& cluster_id) {
  return "dockherd-home-" + cluster_id;
}

/// Equal members, which are called SERVICE-1, SERVICE-2…
struct ClusterService {
  json container;  ///< Docker's create body.
  std::int64_t replicas = 1;
  std::map<std::string, std::string> needs;  ///< Other services, with Compose's condition.
};
DOCKHERD_JSON_STRUCT(ClusterService, container, replicas, needs)

/// What its owner has asked for.
struct ClusterSpec : Workload {
  std::map<std::string, ClusterService> services;
  bool is_of_a_file = false;
  json limits = json::object();  ///< See default_limits().
  std::string share;             ///< Where members have the shared files; empty: there are none.
  std::string storage;           ///< The setting sharedFiles, if the herd has one.
  std::string home;              ///< Otherwise the host that stores the files.
  std::string secret;            ///< Authenticates the two ends of dockherd-files.
  std::string domain;            ///< The workspace's.
  std::int64_t idle = 0, lifetime = 0;  ///< Seconds; 0: no limit.
  std::int64_t expires = 0, warned_of = 0;
  std::int64_t touched = 0;  ///< When its owner last changed it.
  std::string stopped;       ///< Why it is stopped; empty when it is to run.
};
DOCKHERD_JSON_STRUCT(ClusterSpec, id, name, owner, created, deleted, used, services, is_of_a_file,
                     limits, share, storage, home, secret, domain, idle, lifetime, expires,
                     warned_of, touched, stopped)

/// What its controller has observed.
struct ClusterStatus {
  bool is_up = false;  ///< It has been ready since it was started, so jobs may run.
  std::map<std::string, std::string> placed;  ///< The hosts of the members.
  std::set<std::string> started;   ///< Members that are not started again in this generation.
  std::string problem;             ///< Why the last change of a member failed.
  bool is_refused = false;         ///< That change is not tried again in this generation.
  bool is_home_forgotten = false;  ///< So the files are gone, unless that host returns.
};
DOCKHERD_JSON_STRUCT(ClusterStatus, is_up, placed, started, problem, is_refused, is_home_forgotten)

struct Cluster : ClusterSpec, ClusterStatus {
  std::int64_t generation = 1;           ///< Rises with each request, and after late changes.
  std::int64_t observed_generation = 0;  ///< The last one that was carried out.

  std::string network() const { return network_of_cluster(name); }
  std::string files_volume() const { return shared_volume_of(id); }
  std::string container_of(const std::string& node) const { return node + "." + name; }
  std::string workspace_host() const;
  /// The members that it is to have, with their services.
  std::map<std::string, std::string> nodes() const;
  /// The value of cluster_node_label.
  std::string mark_of(const std::string& service) const;
  /// Puts a create body into the cluster: network, files, limits.
  json joined(json body) const;
  json body_of(const std::string& node, const std::string& service) const;
  /// What its jobs and its workspace take over from the members: image, variables and limits.
  json inheritance() const;
  /// Why it cannot run when its home is forgotten.
  std::string without_home() const {
    return "its files were on " + home +
           ", which is forgotten. If they have a standby, run \"dockherd failover cluster/" + name +
           "\". Otherwise bring that host back, or delete the cluster and create it again";
  }

  /// Makes the leader compare it with the hosts again.
  void next_generation();
  /// All members are to run.
  void start(std::int64_t now);
  void stop(std::string why);
};
void to_json(json& value, const Cluster& cluster);
void from_json(const json& value, Cluster& cluster);

}  // namespace dockherd::agent
