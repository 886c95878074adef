// Finds containers that keep crashing, in their daemon's events. Pure.
#pragma once

#include <map>
#include <vector>

#include "base/clock.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::agent {

struct CrashLoop {
  std::string container, owner;
  std::string exit_code;  ///< The last one. Empty if it is not known.
};

class CrashCounter {
 public:
  void note(const docker_client::DockerEvent& event, TimePoint now);
  /// Continues a loop that has begun before this agent's start.
  void resume(const CrashLoop& loop, bool is_running, TimePoint now);
  void forget(const std::string& container) { series_.erase(container); }
  /// A loop ends when its container is stopped, exits with 0, or has run for ten minutes.
  std::vector<CrashLoop> loops(TimePoint now);

 private:
  struct Series {
    CrashLoop loop;
    TimePoint first, last;
    int crashes = 0;
    bool is_running = false;
  };

  std::map<std::string, Series> series_;  // By container.
};

}  // namespace dockherd::agent
