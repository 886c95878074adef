// What a host says of one of its tasks. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/json_structs.hpp"

namespace dockherd::agent {

struct TaskReport {
  std::string service;  ///< Its name.
  /// Swarm's TaskState: "preparing", "ready", "starting", "running", "complete", "failed",
  /// "rejected" or "shutdown". Or "moved": another host has its container now.
  std::string state;
  std::string error;
  std::int64_t since = 0;  ///< By the host's clock, for display only.
  bool is_final = false;   ///< It has ended, and is not restarted.

  std::string container;
  std::int64_t exit_code = 0;
  std::map<std::string, std::string> addresses;  ///< By network: "10.0.0.5/24".
  json ports = json::array();  ///< Those that its daemon publishes, as Swarm's PortConfigs.

  std::int64_t failures = 0;
  std::int64_t first_failure_after = 0;  ///< For how many milliseconds it had been running.
  std::string moved_to;
  bool waits_for_data = false;       ///< It is rejected because its volumes are elsewhere.
  std::vector<std::string> only_on;  ///< Then the hosts that could take it.

  bool is_unstable =
      false;  ///< It has failed several times in a row, and has not run for long since.
  /// How often in a row it has crashed after it had run for a minute, but not for
  /// slow_crash_within.
  std::int64_t slow_crashes = 0;
  std::int64_t brief_exits = 0;  ///< How often in a row it has exited with 0 within brief_run.
  bool is_paused = false;        ///< For a while. Its state is still "running", as in Swarm mode.
  /// The rest is reported only for the tasks of projects.
  std::string output;  ///< Its last log lines and health check, after a failure or a slow start.
  bool is_listening = false;  ///< One of its ports has accepted a connection since its start.
  bool is_slow = false;  ///< It runs, but its health check fails or its ports are still closed.
  std::string warning;

  bool operator==(const TaskReport&) const = default;
};
DOCKHERD_JSON_STRUCT(TaskReport, service, state, error, since, is_final, container, exit_code,
                     addresses, ports, failures, first_failure_after, moved_to, waits_for_data,
                     only_on, is_unstable, output, is_listening, is_slow, warning, slow_crashes,
                     brief_exits, is_paused)

/// An update fails when one of its tasks has been slow for this long.
inline constexpr std::chrono::minutes slow_start_timeout{2};

inline constexpr std::chrono::minutes slow_crash_within{30};
inline constexpr std::chrono::seconds brief_run{5};

/// A report as an agent has heard it.
struct SeenTask {
  const TaskReport* report = nullptr;  ///< Null: its host has not told, or is away.
  Duration age{};                      ///< For how long it has been in that state.

  bool is(std::string_view state) const { return report != nullptr && report->state == state; }
};

}  // namespace dockherd::agent
