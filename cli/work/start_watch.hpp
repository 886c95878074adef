// Decides whether containers that were started on another host keep running there. Pure.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/json_reader.hpp"

namespace dockherd::cli {

/// A plain container, or a task of a service.
struct WatchedContainer {
  enum class State {
    down,      ///< It may still start or recover.
    starting,  ///< It runs, and its health check has no result yet.
    running,
    failed,  ///< Nothing restarts it.
    idle,    ///< It has completed, or was not meant to run.
  };

  std::string name;
  State state = State::down;
  std::string run = {};  ///< Changes with each restart.
  std::string error = {};
};

/// `inspection` is Docker's answer for the container.
WatchedContainer watched_container(std::string name, const json& inspection);

/// The newest task of each replica. `is_on_new_host`: a container of the service runs there. Until
/// then, a task that is reported as running may be the old host's.
std::vector<WatchedContainer> watched_tasks(const std::string& service, const json& tasks,
                                            bool is_on_new_host);

class StartWatch {
 public:
  /// A container that has run for so long has not crashed at its start.
  static constexpr std::chrono::seconds settle_time{5};

  struct Verdict {
    bool has_failed = false;
    std::string message = {};  ///< The reason for a failure, or a warning.
  };

  /// Returns nothing while the wait goes on. `now` counts from any fixed moment. Once `is_late`, it
  /// waits only for containers that run to settle.
  std::optional<Verdict> update(const std::vector<WatchedContainer>& containers,
                                std::chrono::nanoseconds now, bool is_late);

 private:
  struct History {
    std::string run;  // Empty while it is down.
    std::chrono::nanoseconds since{};
    std::string error;  // The last one, which the next start clears in Docker's answers.
  };

  std::map<std::string, History> histories_;
};

}  // namespace dockherd::cli
