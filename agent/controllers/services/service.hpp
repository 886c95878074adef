// The record of a service: what its owner has asked for, and which tasks the leader has assigned to
// which hosts. How the tasks are doing is not stored: hosts report that. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/json_structs.hpp"
#include "model/service_spec.hpp"

namespace dockherd::agent {

inline const std::string services_prefix = "service/";

/// All that a task's container is created from. A change of it replaces the tasks.
struct TaskRevision {
  std::string service_id, owner;
  bool is_global = false;
  model::TaskSpec task;
  std::vector<model::PortConfig> ports;  ///< With the numbers that the herd has chosen.
  std::map<std::string, std::string> service_labels;
  std::map<std::string, std::string> networks;  ///< Their names, by id.
  /// The bodies that recreate them when no host has them any more, by name.
  std::map<std::string, json> network_definitions;
  std::set<std::string> shared_volumes;       ///< Those that have the same data on all hosts.
  std::map<std::string, std::int64_t> files;  ///< Versions of secrets and configs, by record key.
  std::map<std::string, std::string> addresses;  ///< Its virtual IPs by network: "10.1.64.9/16".
  /// Of a job: the service's index when it was last changed, which runs it again. Else 0.
  std::int64_t iteration = 0;
  /// False for revisions of earlier releases, which may use operators' objects without a label.
  bool checks_owners = false;

  bool has_ingress_ports() const {
    return std::ranges::any_of(ports, &model::PortConfig::is_ingress);
  }
  /// The same for revisions whose containers are the same.
  std::string hash() const;
};
DOCKHERD_JSON_STRUCT(TaskRevision, service_id, owner, is_global, task, ports, service_labels,
                     networks, network_definitions, shared_volumes, files, addresses, iteration,
                     checks_owners)

enum class DesiredState {
  running,
  ready,  ///< Its host fetches the image, while its predecessor still runs.
  shutdown,
};
NLOHMANN_JSON_SERIALIZE_ENUM(DesiredState, {{DesiredState::running, "running"},
                                            {DesiredState::ready, "ready"},
                                            {DesiredState::shutdown, "shutdown"}})

struct ServiceTask {
  std::string id;
  std::int64_t serial = 0;  ///< Grows with each task of services of this name.
  std::int64_t slot = 0;    ///< From 1; 0 in a global service.
  std::string revision;
  std::string host;  ///< Empty: no host fits, and `error` says why.
  DesiredState desired = DesiredState::running;
  /// Another host that had its volumes last. It is not created while that one is away.
  std::string data_on;
  std::string partner;  ///< The container whose namespaces it shares; see Partner::mark.
  std::int64_t created = 0;

  std::int64_t replaces = 0;  ///< The serial of its predecessor, until the update may go on.
  bool starts_first = false;  ///< It starts while its predecessor runs.
  bool has_failed = false;    ///< It has been counted as a failure of the update.
  bool must_keep_running =
      false;  ///< Its predecessor did, so it is no script that is done when it exits.
  bool has_own_volumes = false;     ///< The same volumes on other hosts are other slots' data.
  bool drains = false;              ///< Other tasks serve, so its clients get time to finish.
  std::vector<std::string> avoids;  ///< Hosts that have rejected the slot's last tasks.

  /// Swarm's word for how it has ended for good: "complete", "failed", "rejected" or "orphaned".
  std::string outcome;
  std::string error;
  std::int64_t gone = 0;  ///< When its host had no container of it any more; then it is history.

  bool is_wanted() const { return desired != DesiredState::shutdown; }
  bool is_active() const { return is_wanted() && outcome.empty(); }
  bool is_stopping() const { return !is_wanted() && gone == 0; }
  bool operator==(const ServiceTask&) const = default;
};
/// Leaves out the members that have their default, as a record has thousands of tasks.
void to_json(json& value, const ServiceTask& task);
void from_json(const json& value, ServiceTask& task);

struct ServiceUpdate {
  std::string state;  ///< Swarm's UpdateState; empty: there has been none.
  std::string message;
  std::int64_t started = 0, completed = 0;
  std::int64_t after_serial = 0;  ///< Tasks with a higher one belong to the update.
  std::int64_t failures = 0;
  std::string output = {};  ///< That of the last task that has failed; see TaskReport.

  bool is_rollback() const { return state.starts_with("rollback"); }
  bool is_under_way() const { return state == "updating" || state == "rollback_started"; }
  bool is_paused() const { return state.ends_with("paused"); }
};
DOCKHERD_JSON_STRUCT(ServiceUpdate, state, message, started, completed, after_serial, failures,
                     output)

/// What the last release of its project has done to a service.
struct ReleaseMark {
  /// Grows with each release and rollback. A write with a lower or equal step is ignored, so a new
  /// leader can repeat one, and a former leader can do no harm.
  std::int64_t step = 0;
  std::int64_t index = 0;  ///< The service's index and revision right after the write.
  std::string revision;
  bool was_changed = false;
};
DOCKHERD_JSON_STRUCT(ReleaseMark, step, index, revision, was_changed)

/// How far a service with a schedule has got. Times are seconds since 1970.
struct ScheduledRuns {
  std::int64_t last_due = 0;  ///< Or when it got its schedule.
  bool is_pending = false;    ///< That run has not begun yet.
  bool was_skipped = false;   ///< It never will, because the run before had not ended.
};
DOCKHERD_JSON_STRUCT(ScheduledRuns, last_due, is_pending, was_skipped)

/// It has no member "deleted", because agents of 0.2 would delete such a record as a cluster.
struct Service {
  std::string id, name, owner;
  std::int64_t created = 0, updated = 0;
  std::int64_t index = 0;   ///< Swarm's Version.Index: it counts the changes of `spec`.
  std::string last_change;  ///< By it a writer recognizes its own change when it tries again.
  model::ServiceSpec spec;
  json previous_spec;  ///< The body of the one before, or null.
  std::string revision, previous_revision;
  std::map<std::string, TaskRevision> revisions;  ///< By hash: these two, and those of the tasks.
  json sealed;           ///< The registry's credentials; see trust::seal().
  std::string registry;  ///< They are sent to no other than this one.
  ServiceUpdate update;
  ReleaseMark release;
  ScheduledRuns runs;
  /// The last revision for which the services that it depends on were ready. Tasks of a later one
  /// do not start, and `waits_for` says why.
  std::string released_revision, waits_for;
  /// Its record stays until its tasks are gone. A new service of that name inherits the rest.
  bool is_removed = false;

  std::deque<ServiceTask> tasks;  ///< By serial.
  std::int64_t last_serial = 0;
  /// The host that has each volume of its tasks, by home_key().
  std::map<std::string, std::string> homes;
  /// Those of them that its current tasks have had data in. No task starts without them.
  std::set<std::string> volumes_in_use;
  bool has_listened = false;   ///< One of its tasks has accepted a connection.
  bool has_completed = false;  ///< One of its tasks has, so it may be a script.
  std::set<std::string> used;  ///< The hosts of `tasks` and `homes`, which `forget` looks for.

  const TaskRevision& revision_of(const ServiceTask& task) const {
    return revisions.at(task.revision);
  }
  const TaskRevision& current() const { return revisions.at(revision); }
  /// Whether it has a task that is meant to run.
  bool is_active() const;
  /// Swarm mode counts the slots of a job from 0.
  std::int64_t shown_slot(const ServiceTask& task) const {
    return revision_of(task).iteration == 0 ? task.slot : task.slot - 1;
  }
  /// As in Swarm mode: "web.1.TASK", and with the node's id for the slot in a global service.
  std::string name_of(const ServiceTask& task) const;
};
DOCKHERD_JSON_STRUCT(Service, id, name, owner, created, updated, index, last_change, spec,
                     previous_spec, revision, previous_revision, revisions, sealed, registry,
                     update, released_revision, waits_for, is_removed, tasks, last_serial, homes,
                     volumes_in_use, has_listened, has_completed, used, release, runs)

/// The volume's name, and for a slot that has its own of that name also the slot: "rows#2".
inline std::string home_key(const std::string& volume, const ServiceTask& task) {
  return task.has_own_volumes && task.slot > 1 ? volume + "#" + std::to_string(task.slot) : volume;
}

/// "registry.example.org:5000", or "docker.io".
std::string registry_of(const std::string& image);

/// As struct_from(), and fails when a revision is missing.
Result<Service> service_from(const json& body, std::string_view what);

}  // namespace dockherd::agent
