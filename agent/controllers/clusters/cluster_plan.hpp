// Compares a cluster's record with what the hosts have: what is to be done next, and what is
// missing. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/controllers/workloads/cluster.hpp"
#include "base/clock.hpp"

namespace dockherd::agent {

struct SeenNode {
  std::string name;  ///< "node-2".
  std::string id, host, mark, state;
  std::string status;           ///< Docker's: "Exited (1) 5 seconds ago".
  std::int64_t quiet = 0;       ///< For how many seconds it has been idle.
  std::string health = {};      ///< "none", or Docker's word. Empty from agents of 0.2.
  std::int64_t exit_code = -1;  ///< Known for exited members of a running cluster; -1 otherwise.
};
DOCKHERD_JSON_STRUCT(SeenNode, name, id, host, mark, state, status, quiet, health, exit_code)

/// What one host has of a cluster.
struct ClusterPart {
  std::vector<SeenNode> nodes;
  std::set<std::string> unresolved;  ///< Members that its containers do not find by name.
  std::string files_problem;
  bool is_moving = false;     ///< One of its containers is being moved or replaced.
  bool is_forgotten = false;  ///< The host has not answered, and is not waited for.
};
DOCKHERD_JSON_STRUCT(ClusterPart, nodes, unresolved, files_problem, is_moving)

using ClusterView = std::map<std::string, ClusterPart>;  ///< By the hosts that have answered.

struct NodeChange {
  std::string operation;  ///< An action, or "replace".
  std::string node;
  std::string id = {}, host = {};  ///< Empty when it is to be created.
};

struct ClusterPlan {
  std::vector<NodeChange> changes;   ///< They do not depend on each other.
  std::vector<std::string> missing;  ///< What differs from the record, as sentences.
  bool has_failed = false;           ///< Waiting will not help.
  bool is_home_forgotten = false;
  std::map<std::string, SeenNode> nodes;
  std::map<std::string, SeenNode> outdated;  ///< Those of `nodes` that have outdated settings.
  std::map<std::string, std::string> placed;
};

ClusterPlan plan_cluster(const Cluster& cluster, const ClusterView& view);

/// The changes to make now. Once the last generation is observed, members that end are left as
/// they are. But a member that was created on a host that then went away may turn up at any time,
/// and is still removed if it is not wanted.
std::vector<NodeChange> changes_due(const Cluster& cluster, const ClusterPlan& plan);

/// Records the members' hosts as a plan for `planned` has found them. Hosts that another leader has
/// recorded since are kept.
void note_placements(Cluster& now, const Cluster& planned, const ClusterPlan& plan);

/// `changes` were made for `planned`. If the owner has changed the request since, another leader
/// may have carried it out before these changes took effect. `now` gets a new generation then.
void reopen_after_late_changes(Cluster& now, const Cluster& planned,
                               const std::vector<NodeChange>& changes);

/// Whether the cluster is to be stopped: its owner, its members and its jobs have all done nothing
/// for as long as it allows. Times are seconds since 1970.
bool is_idle(const Cluster& cluster, const ClusterPlan& plan, std::int64_t last_job_activity,
             std::int64_t now);

/// Adds what a list of containers does not tell. A program that ends again and again runs for a
/// moment each time, so a member counts as restarting until it has run for some seconds.
void take_inspection(SeenNode& node, const json& inspection, WallTime now);

}  // namespace dockherd::agent
