#include "model/project_status.hpp"

#include <fmt/format.h>

namespace dockherd::model {

std::string ServiceStatus::text() const {
  std::string line = completed > 0 && running == 0
                         ? fmt::format("{} of {} completed", completed, wanted)
                         : fmt::format("{} of {} running", running, wanted);
  if (is_updating) line.insert(0, was_rolled_back ? "rolling back, " : "updating, ");
  return message.empty() || state == ServiceState::ready ? line : line + ": " + message;
}

void FailureTimer::apply(ServiceStatus& service, std::chrono::nanoseconds now) {
  std::size_t& max_ready = max_ready_[service.name];
  const bool has_progressed =
      service.ready > std::exchange(max_ready, std::max(max_ready, service.ready));
  if (has_progressed || service.state == ServiceState::ready ||
      service.state == ServiceState::waiting)
    failing_since_.erase(service.name);
  if (service.state == ServiceState::failing &&
      now - failing_since_.try_emplace(service.name, now).first->second >= timeout)
    service.state = ServiceState::failed;
}

}  // namespace dockherd::model
