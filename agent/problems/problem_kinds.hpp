// The kinds of problems. Their names are part of the API: see docs/guides/problems.md. Pure.
#pragma once

#include <chrono>
#include <string_view>

namespace dockherd::agent {

/// How much work a survey may do. Each depth includes those before it.
enum class SurveyDepth {
  quick,    ///< What the agent knows already.
  daemons,  ///< It also calls every agent and every daemon.
  sizes,    ///< The daemons also measure their volumes.
};

struct ProblemKind {
  enum class Scope {
    herd,    ///< All users see it.
    object,  ///< An operator sees it only for an object of their own.
  };

  std::string_view name, area;
  /// How long it must last before it is listed, so that restarts and upgrades raise no alarm.
  int delay_seconds = 0;
  Scope scope = Scope::herd;
  SurveyDepth depth = SurveyDepth::quick;
};

namespace problem_kinds {

using enum ProblemKind::Scope;
using enum SurveyDepth;

inline constexpr ProblemKind host_lost{"host-lost", "hosts", 5},
    host_missing{"host-missing", "hosts", 20}, docker_down{"docker-down", "hosts", 15},
    disk_space{"disk-space", "disks", 10}, link_broken{"link-broken", "one herd", 15},
    host_unreachable{"host-unreachable", "one herd", 60, herd, daemons},
    slow_link{"slow-link", "round trips", 60, herd, daemons},
    clocks_differ{"clocks-differ", "clocks", 60, herd, daemons},
    keys_differ{"keys-differ", "key", 3'600}, users_differ{"users-differ", "users", 300},
    versions_differ{"versions-differ", "versions", 3'600},
    program_unsuitable{"program-unsuitable", "versions", 0},
    settings_differ{"settings-differ", "settings", 120}, insecure{"insecure", "access", 10},
    no_quorum{"no-quorum", "records", 20}, store_failing{"store-failing", "records", 10},
    network_failing{"network-failing", "networks", 20},
    ports_not_served{"ports-not-served", "ports", 20}, firewall{"firewall", "firewall", 90},
    address_hook_failing{"address-hook-failing", "address hook", 15},
    channel_failing{"channel-failing", "channels", 60, object},
    duplicate_names{"duplicate-names", "names", 10, object},
    public_database{"public-database", "exposure", 10, object},
    service_down{"service-down", "services", 15, object},
    service_exited{"service-exited", "services", 15, object},
    out_of_memory{"out-of-memory", "memory", 0, object},
    run_failed{"run-failed", "services", 0, object},
    update_failed{"update-failed", "services", 0, object},
    release_failed{"release-failed", "releases", 0, object},
    route_down{"route-down", "routes", 60, object},
    route_warning{"route-warning", "routes", 60, object},
    container_warning{"container-warning", "containers", 15, object},
    container_crashing{"container-crashing", "containers", 0, object},
    job_failed{"job-failed", "jobs", 0, object},
    certificate{"certificate", "certificates", 10, object},
    container_data{"container-data", "volumes", 0, object},
    volume_at_risk{"volume-at-risk", "standbys", 15, object},
    volume_unprotected{"volume-unprotected", "protection", 10, object},
    volume_kept{"volume-kept", "standbys", 0, object, daemons},
    copy_left_over{"copy-left-over", "standbys", 60, object, daemons},
    volume_conflict{"volume-conflict", "volumes", 60, object, sizes};

inline constexpr ProblemKind all[] = {
    host_lost,         host_missing,       docker_down,     disk_space,
    link_broken,       host_unreachable,   slow_link,       clocks_differ,
    keys_differ,       users_differ,       versions_differ, settings_differ,
    insecure,          no_quorum,          store_failing,   network_failing,
    ports_not_served,  firewall,           channel_failing, duplicate_names,
    public_database,   service_down,       service_exited,  out_of_memory,
    run_failed,        update_failed,      release_failed,  route_down,
    route_warning,     container_warning,  certificate,     container_data,
    volume_at_risk,    volume_unprotected, volume_kept,     copy_left_over,
    volume_conflict,   container_crashing, job_failed,      address_hook_failing,
    program_unsuitable};

/// For a kind that a newer agent has reported.
inline constexpr ProblemKind unknown{"", "", 15, object};

}  // namespace problem_kinds

inline const ProblemKind& problem_kind_named(std::string_view name) {
  for (const ProblemKind& kind : problem_kinds::all) {
    if (kind.name == name) return kind;
  }
  return problem_kinds::unknown;
}

}  // namespace dockherd::agent
