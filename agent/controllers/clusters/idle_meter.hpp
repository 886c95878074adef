// Measures for how long this host's members have been idle: little CPU, nothing sent, no open
// shell.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include "agent/controllers/workloads/workload_containers.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

class IdleMeter {
 public:
  IdleMeter(Herd& herd, const Daemons& daemons, const WorkloadContainers& containers)
      : herd_(herd), daemons_(daemons), containers_(containers) {}

  /// Measures the container, unless that was done within `interval`.
  void watch(const std::string& id, Duration interval);
  /// Up to the last measurement.
  std::int64_t quiet_seconds(const std::string& id) const;
  void forget_stopped();

 private:
  struct Sample {
    TimePoint asked{}, taken{}, busy{};
    std::uint64_t cpu = 0, sent = 0;
    json execs;
    bool is_asked = false;
  };

  asio::awaitable<void> measure(std::string id, std::shared_ptr<Sample> last);

  Herd& herd_;
  const Daemons& daemons_;
  const WorkloadContainers& containers_;
  std::map<std::string, std::shared_ptr<Sample>> samples_;
};

}  // namespace dockherd::agent
