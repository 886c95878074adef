// How far a service is from what it is to be, by what Swarm's API says of it and its tasks. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/json_reader.hpp"

namespace dockherd::cli {

struct ServiceProgress {
  enum class State { settled, under_way, failed };

  State state = State::under_way;
  std::size_t wanted = 0, running = 0, complete = 0;
  std::size_t restarts = 0;     ///< Of its present tasks together.
  bool is_rolled_back = false;  ///< Its last update has failed, and the rest is about the rollback.
  bool waits_for_other = false;  ///< For a service that it depends on.
  bool is_unstable = false;      ///< A task runs, but has crashed several times just before.
  std::string next_run;          ///< A timestamp, if it has a schedule.
  std::string trouble;           ///< Why a task does not run; empty when nothing is wrong.

  /// "2 of 3 run: task: non-zero exit (1)".
  std::string text() const;
};

/// `service` is listed with its status. `tasks` are its own, the oldest first.
ServiceProgress progress_of(const json& service, const std::vector<json>& tasks);

/// For each slot, or each host of a global service, the task that runs and stays, else one that is
/// being stopped, else the newest.
std::vector<json> present_tasks(const std::vector<json>& tasks);

}  // namespace dockherd::cli
