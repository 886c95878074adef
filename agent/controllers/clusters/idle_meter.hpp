// For how long this host's nodes have done next to nothing: little CPU, nothing sent, no shell
// open.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "agent/controllers/workloads/work_parts.hpp"

namespace dockherd::agent {

/// One thread only.
class IdleMeter {
 public:
  explicit IdleMeter(const WorkParts& parts) : parts_(parts) {}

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

  const WorkParts& parts_;
  std::map<std::string, std::shared_ptr<Sample>> samples_;
};

}  // namespace dockherd::agent
