// What a service's specification says about restarts, updates and placement, with Swarm mode's
// defaults. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/json_path.hpp"
#include "model/constraints.hpp"

namespace dockherd::model {

struct RestartPolicy {
  std::string condition = "any";  ///< Or "on-failure", "none".
  Duration delay = std::chrono::seconds(5);
  std::uint64_t max_attempts = 0;  ///< 0: no limit.
  Duration window{};               ///< Attempts count for so long; 0: for good.
  /// Its Compose file names no policy, and does not show whether it is a server or a script.
  bool is_guessed = false;
};

struct UpdatePolicy {
  std::uint64_t parallelism = 1;  ///< 0: all at once.
  Duration delay{};
  Duration monitor = std::chrono::seconds(5);
  std::string failure_action = "pause";
  double max_failure_ratio = 0;
  std::string order;  ///< Empty: start-first where nothing forbids it.
};

struct ServiceSettings {
  bool is_global = false;
  bool is_job = false;           ///< Each task runs until it has succeeded.
  std::size_t replicas = 0;      ///< Of a job: how many tasks have to succeed.
  std::size_t most_at_once = 0;  ///< Of a replicated job.
  std::string schedule;          ///< Empty: its tasks run all the time.
  bool is_one_off = false;       ///< Its client starts its task; see one_off_extension.
  bool is_singleton = false;     ///< See singleton_label.
  RestartPolicy restart;
  Duration stop_grace = std::chrono::seconds(10);
  UpdatePolicy update, rollback;
  std::vector<Constraint> constraints;
  std::vector<std::string> spread_over;                        ///< "node.labels.zone".
  std::int64_t most_on_a_host = 0;                             ///< 0: no limit.
  std::vector<std::pair<std::string, std::string>> platforms;  ///< System and architecture.
};

/// `spec` has passed read_service_spec().
ServiceSettings settings_of(const json& spec);

/// Where a container has the file of that name. `list`: "Secrets" or "Configs".
std::string file_target(std::string_view list, const std::string& name);

}  // namespace dockherd::model
